// Ends a long command at a point of its choice: a consumer leaves its group, and a producer sends what
// it has read.
#pragma once

namespace cli {

// Shells report the end by a signal as this plus its number.
inline constexpr int kSignalExitBase = 128;

// From now on SIGINT, SIGTERM, SIGHUP and a failed write to standard output do not end the program,
// but make interrupted() true. A second signal, a second or more after the first, ends it at once.
void watch_for_interrupt();
bool interrupted();
// 0 if no signal came.
int interrupt_signal();

// Of a command that was interrupted before its work was done. Without a signal it is 0, and
// finish_output() gives the code of the failed write.
int unfinished_exit_code();
// Ends the program by the signal that `exit_code` stands for, so that a shell stops its script too.
void raise_if_unfinished(int exit_code);

// Blocks until `fd` can be read. False if the program is interrupted.
bool wait_for_input(int fd);

}  // namespace cli
