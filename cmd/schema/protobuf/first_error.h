// Takes the errors of libprotobuf.  Release 22 has renamed the calls for them.
#pragma once

#include <string>
#include <string_view>

#include <fmt/core.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/stubs/common.h>

namespace schema::protobuf {

#if GOOGLE_PROTOBUF_VERSION < 4022000
#define ODRADEK_PROTOBUF_ERROR AddError
using ErrorText = const std::string&;

// It would write a line for each record whose string is not UTF-8.
inline void silence_library() {
  [[maybe_unused]] static const auto* const kOnce = [] {
    google::protobuf::SetLogHandler(nullptr);
    return "";
  }();
}
#else
#define ODRADEK_PROTOBUF_ERROR RecordError
using ErrorText = absl::string_view;

inline void silence_library() {}
#endif

class FirstSyntaxError final : public google::protobuf::io::ErrorCollector {
 public:
  void ODRADEK_PROTOBUF_ERROR(int line, int /*column*/, ErrorText message) override {
    if (text_.empty()) text_ = fmt::format("line {}: {}", line + 1, std::string(message));
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

class FirstLinkError final : public google::protobuf::DescriptorPool::ErrorCollector {
 public:
  void ODRADEK_PROTOBUF_ERROR(ErrorText /*file*/, ErrorText element,
                              const google::protobuf::Message* /*descriptor*/,
                              ErrorLocation /*location*/, ErrorText message) override {
    if (text_.empty()) text_ = std::string(element) + ": " + std::string(message);
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

#undef ODRADEK_PROTOBUF_ERROR

}  // namespace schema::protobuf
