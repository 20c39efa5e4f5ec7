// What every thread beside the broker's shard begins with.
#pragma once

#include <string>

#include <pthread.h>

#include "wire/base/callback.h"
#include "wire/base/result.h"

namespace os {

// At most 15 characters count.
void name_this_thread(const char* name);
// Names this thread and leaves signals to the broker's shard.
void begin_worker_thread(const char* name);

// Starts such a thread, which the caller joins or detaches.  At a limit of threads, such as a container's
// pids.max, this returns an error where std::thread ends the program.
wire::Result<pthread_t> start_worker_thread(std::string name, wire::Callback<void()> body);

}  // namespace os
