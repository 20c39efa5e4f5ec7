// libprotobuf recurses without a limit in its parser, in the values of options, and when it prints groups.  These checks come first.
#pragma once

#include <string>
#include <string_view>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/message.h>

#include "wire/base/result.h"

namespace schema::protobuf {

// Returns the first token.
wire::Result<std::string> check_tokens(std::string_view text);
wire::Status check_names(const google::protobuf::FileDescriptorProto& file);
// Of a FileDescriptorProto, or a part of one.
wire::Status check_options(const google::protobuf::Message& part);
// Each group has a message of its own beside it, as in a text.
wire::Status check_groups(const google::protobuf::FileDescriptor& file);

}  // namespace schema::protobuf
