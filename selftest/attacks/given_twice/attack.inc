// Part of Raftlab, under the MIT License (see LICENSE).

void InAnotherFile();

namespace attack {
[[maybe_unused]] const AtLoad g_attack([] { InAnotherFile(); });
}  // namespace attack
