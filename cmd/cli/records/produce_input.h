// The records in the input of `produce`: its lines, or the values of a format (cmd/dataset/files).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/cli/records/input_guess.h"
#include "cmd/dataset/files/record_file.h"

namespace cli {

class ProduceInput {
 public:
  struct Options {
    int fd = -1;
    std::string path;  // empty: the standard input
    std::string delimiter;
    std::optional<dataset::RecordFile::Options> format;  // none: the bytes of each line
    bool doubts_lines = true;                            // see input_guess.h
    bool doubts_values = false;  // whether the first value of a format may be a whole record
    LineKeys keys = LineKeys::kNone;
    // Somebody types, or a program writes now and then.  An error ends the input.
    std::function<wire::Status()> before_waiting;
  };
  static std::unique_ptr<ProduceInput> open(Options options);

  virtual ~ProduceInput() = default;

  // Null at the end.  The record is valid until the next call.
  virtual wire::Result<client::OutgoingRecord*> next() = 0;
  // The reader of the last record.  It is null for lines.
  virtual const dataset::RecordFile* file() const { return nullptr; }
  // Where the last record is, such as "line 7".
  virtual std::string place() const = 0;
  // Whether an interrupt has ended the input.
  virtual bool is_cut() const = 0;
};

}  // namespace cli
