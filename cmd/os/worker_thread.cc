#include "cmd/os/worker_thread.h"

#include <pthread.h>
#include <signal.h>

namespace os {

void name_this_thread(const char* name) {
  pthread_setname_np(pthread_self(), name);
}

void begin_worker_thread(const char* name) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  name_this_thread(name);
}

}  // namespace os
