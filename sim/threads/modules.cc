// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/modules.h"

#include <algorithm>
#include <link.h>
#include <string_view>

extern "C" void* __tls_get_addr(const size_t* module_and_offset);

namespace sim::threads {
namespace {

std::vector<Module>* g_modules = nullptr;

int AddModule(dl_phdr_info* info, size_t /*size*/, void* /*unused*/) {
  if (ModuleOf(info->dlpi_phdr) != nullptr) return 0;
  std::string_view name = info->dlpi_name;
  name.remove_prefix(name.rfind('/') + 1);
  name = name.substr(0, name.find('.'));
  // The thread_local variables of these libraries describe the real thread, so all fibers share
  // them. libstdc++ is not among them: its variables hold the exceptions in flight, which belong to
  // a fiber.
  const bool is_shared =
      name == "libc" || name == "libasan" || name == "libubsan" || name == "libtsan";
  Module found{.begin = UINTPTR_MAX,
               .is_runtime = is_shared || name == "libstdc++" || name == "libgcc_s"};
  for (const auto& segment : std::span(info->dlpi_phdr, info->dlpi_phnum)) {
    const uintptr_t begin = info->dlpi_addr + segment.p_vaddr;
    if (segment.p_type == PT_LOAD) {
      found.begin = std::min(found.begin, begin);
      found.end = std::max(found.end, begin + segment.p_memsz);
    } else if (segment.p_type == PT_TLS && !is_shared) {
      const size_t index[] = {info->dlpi_tls_modid, 0};
      found.thread_locals = {static_cast<char*>(__tls_get_addr(index)), segment.p_memsz};
      found.first_values = {reinterpret_cast<const char*>(begin), segment.p_filesz};
    }
  }
  if (ModuleOf(reinterpret_cast<const void*>(found.begin)) == nullptr) g_modules->push_back(found);
  return 0;
}

}  // namespace

const std::vector<Module>& FindModules() {
  if (g_modules == nullptr) g_modules = new std::vector<Module>;
  dl_iterate_phdr(AddModule, nullptr);
  return *g_modules;
}

const Module* ModuleOf(const void* address) {
  for (const Module& each : *g_modules) {
    if (each.Has(address)) return &each;
  }
  return nullptr;
}

}  // namespace sim::threads
