// Standard output for all verbs and tools: a write that fails decides the exit code.
//
// Verbs print with stdio and check nothing. run() calls finish_output() behind each of them.
#pragma once

#include <cstddef>
#include <string_view>

namespace cli {

// Keeps sockets and files from getting the number of a closed standard stream. Reads and writes of
// such a stream still fail.
void reserve_standard_streams();

// For brokers: output that cannot be written does not change their exit code.
void treat_output_as_log();
// For a tool whose original exits with 0 when its reader has gone.
void accept_closed_pipe();

// Writes behind what stdio has buffered, and returns how many bytes were written. After an interrupt
// it waits at most a second for a reader that takes nothing.
size_t write_output(std::string_view bytes);

bool has_output_failed();
// Whether standard output is a pipe or socket that its reader has closed. If so, the output has failed.
bool detect_closed_pipe();

// Flushes, reports a failed write, and returns the exit code of the program. A closed pipe gets no
// message, and the code that shells give to SIGPIPE.
int finish_output(int exit_code);

}  // namespace cli
