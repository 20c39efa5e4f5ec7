// `produce` and `import` read a file twice: they check all records before they write one.  This keeps
// what the first reading has encoded, so that the second one need not encode it again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "wire/base/result.h"

namespace dataset {

class EncodingMemo {
 public:
  // What comes beyond this is encoded twice.
  static constexpr size_t kBytesMax = size_t{32} << 20;

  // From now on it keeps each result.
  void begin_first_reading() { state_ = State::kRecording; }
  // From now on it returns them in the same order, for as long as the inputs are the same.
  void begin_second_reading() { state_ = State::kReplaying; }

  // Returns the result of `encode` for this input.
  wire::Result<std::string> encoded(std::string_view input,
                                    absl::FunctionRef<wire::Result<std::string>()> encode);

 private:
  enum class State : uint8_t { kIdle, kRecording, kReplaying };

  State state_ = State::kIdle;
  // Each entry has the checksum of the input and the size of the result as varints, and the result.
  std::string entries_;
  size_t replayed_bytes_ = 0;
};

}  // namespace dataset
