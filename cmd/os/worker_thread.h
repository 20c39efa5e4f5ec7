// What every thread beside the broker's shard begins with.
#pragma once

namespace os {

// At most 15 characters count.
void name_this_thread(const char* name);
// Names this thread and leaves signals to the broker's shard.
void begin_worker_thread(const char* name);

}  // namespace os
