#include "cluster/raft/messages.h"

template struct wire::LargeVariant<cluster::raft::RequestVariant>;
template struct wire::LargeVariant<cluster::raft::ResponseVariant>;
