// The rounds of `odradek run --chaos`: each runs the command with new brokers and another schedule.
#pragma once

#include "absl/functional/function_ref.h"
#include "cmd/cli/run/chaos_options.h"
#include "cmd/cli/run/counted_run.h"

namespace cli {

using RunCommand = absl::FunctionRef<CountedOutcome(const RunOptions&)>;

// Ends at the first round that fails, and explains it.  A certain loss fails a round, and a run in
// which nothing has struck is not tested.
CountedOutcome run_chaos_rounds(RunOptions options, const ChaosOptions& chaos, RunCommand run,
                                const WorkerSignals& signals);

}  // namespace cli
