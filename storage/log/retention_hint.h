// Tells a developer that retention has deleted records, which consumers skip without a word.
#pragma once

#include "wire/base/types.h"

namespace storage {

class LogFolder;

// The offsets from `start` to before `end` are deleted.  Warns only with odradek.log.hints.
void hint_at_retention(const LogFolder& folder, wire::Offset start, wire::Offset end);

}  // namespace storage
