// Part of Raftlab, under the MIT License (see LICENSE).
//
// Names the objects whose fields a replay shows, with --var, with --state and in the picture.
//
//   extern "C" void raftlab_program(const sim::BootImage& image) {
//     sim::ShowVariables(new Server(image));
//   }
//
// The given program of each lab makes this call, so a solution needs none.

#ifndef RAFTLAB_SIM_SHOW_VARIABLES_H_
#define RAFTLAB_SIM_SHOW_VARIABLES_H_

namespace sim {
namespace internal {

// The debug information of `function` has the type of `object`, as that of its first parameter.
void AddRootObject(const void* object, const char* name, const void* function);

}  // namespace internal

// Shows the fields of `object`, and of all that it points to, until its machine loses power. `name`
// begins the path of each field, which tells several objects of one machine apart. Returns `object`.
// The call never changes the run, and does nothing unless a replay asks for variables.
// REQUIRES: the object is never destroyed, and its source is compiled with -g.
template <class T>
T* ShowVariables(T* object, const char* name = "") {
  T* (*const self)(T*, const char*) = &ShowVariables<T>;
  internal::AddRootObject(object, name, reinterpret_cast<const void*>(self));
  return object;
}

}  // namespace sim

#endif  // RAFTLAB_SIM_SHOW_VARIABLES_H_
