// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_MAPREDUCE_MESSAGES_H_
#define RAFTLAB_MAPREDUCE_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace mapreduce {

// One attempt at a task. Tasks have the numbers 0, 1, ...: first the maps, and then the reduces.
struct Ticket {
  int64_t serial = 0;
  int task = 0;
  int partitions = 0;
  std::vector<std::string> inputs;
  std::vector<std::string> stems;  // for a reduce: the beginning of the names of each map's files
  int64_t beat_millis = 0;
};
BOOST_DESCRIBE_STRUCT(Ticket, (), (serial, task, partitions, inputs, stems, beat_millis))

struct Receipt {
  int64_t serial = 0;
  std::string stem;  // of the attempt's files
};
BOOST_DESCRIBE_STRUCT(Receipt, (), (serial, stem))

// From a worker, as a request or as a reply.
struct Note {
  std::optional<Receipt> receipt;
  std::optional<int64_t> works_on;
  bool wants_ticket = false;
  bool is_busy = false;  // the worker refuses the ticket
};
BOOST_DESCRIBE_STRUCT(Note, (), (receipt, works_on, wants_ticket, is_busy))

// From the coordinator, as a request or as a reply.
struct Order {
  std::optional<Ticket> ticket;
  bool must_stop = false;
};
BOOST_DESCRIBE_STRUCT(Order, (), (ticket, must_stop))

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_MESSAGES_H_
