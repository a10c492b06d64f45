// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/thread_identity.h"

#include <utility>

#include "sim/race_hooks.h"
#include "sim/threads/thread.h"

namespace sim {

ThreadIdentity::ThreadIdentity() {
  if (threads::Self() != nullptr) CopyFromCaller();
}

ThreadIdentity::~ThreadIdentity() = default;

void ThreadIdentity::CopyFromCaller() {
  const races::Uninstrumented unwatched;
  id_ = CurrentFiber()->thread->id;
  storage_ = CurrentFiber()->thread->storage;
}

ThreadIdentity::Scope::Scope(ThreadIdentity* identity) {
  const races::Uninstrumented unwatched;
  if (identity->storage_ == nullptr) identity->CopyFromCaller();
  own_id_ = std::exchange(CurrentFiber()->thread->id, identity->id_);
  own_storage_ = threads::ExchangeStorage(identity->storage_);
}

ThreadIdentity::Scope::~Scope() {
  const races::Uninstrumented unwatched;
  CurrentFiber()->thread->id = own_id_;
  threads::ExchangeStorage(std::move(own_storage_));
}

}  // namespace sim
