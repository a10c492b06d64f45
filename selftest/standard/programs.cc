// Part of Raftlab, under the MIT License (see LICENSE).

#include "selftest/standard/programs.h"

#include <thread>

#include "sim/channel.h"
#include "sim/report_to_test.h"

namespace standard {

Programs* standard_programs() {
  static auto* const programs = new Programs;
  return programs;
}

void Nap(int millis) { std::this_thread::sleep_for(std::chrono::milliseconds(millis)); }

void Together(const std::function<void()>& one, const std::function<void()>& other) {
  sim::Channel<bool> done(1);
  const std::jthread thread(one);
  sim::Go("other", [&] {
    other();
    done.Send(true);
  });
  done.Receive();
}

extern "C" void raftlab_program(const sim::BootImage& image) {
  const auto run = [body = standard_programs()->at(image.config).body] {
    body();
    sim::Report("done", true);
  };
  image.config.ends_with("AtBoot") ? run() : sim::Go("program", run);
}

}  // namespace standard
