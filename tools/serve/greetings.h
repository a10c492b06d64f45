// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server's greeting is the identity of its disk. It talks only with servers of its own cluster, and
// writes down what it learns about them.

#ifndef RAFTLAB_SERVE_GREETINGS_H_
#define RAFTLAB_SERVE_GREETINGS_H_

#include "serve/disk_thread.h"
#include "serve/net/peers.h"

namespace serve {

// A greeting may show that this server's own disk is wrong. Then the process says so, and ends.
// REQUIRES: the disk outlives the result.
Greetings GreetingsOf(DiskThread* disk);

}  // namespace serve

#endif  // RAFTLAB_SERVE_GREETINGS_H_
