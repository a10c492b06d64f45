// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides when to take a snapshot, and which statement its changes belong to.
//
// A hook comes before its write, and one push_back has many writes. So a write only marks values, and
// opens its statement. The snapshot follows when another statement writes, or when the fiber's turn
// ends. All containers are whole by then.

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/answers.h"
#include "sim/variables/checked_memory.h"
#include "sim/variables/containers.h"
#include "sim/variables/event_log.h"
#include "sim/variables/history.h"
#include "sim/variables/statements.h"
#include "sim/variables/value_reader.h"

namespace sim::variables {
namespace {

// The audit after a turn skips larger containers. The audit after a step covers them.
constexpr size_t kItemsOfQuickAudit = 16;
constexpr size_t kMostFrames = 64;

class SnapshotRecorder final : public Recorder {
 public:
  SnapshotRecorder(const Query& query, RunFacts& run) : query_(query), run_(run) {}

  void AddRoot(const void* object, std::string_view name, const void* function) override {
    if (turn_.node == kJudge || object == nullptr) return;
    const Type* const type = types_.TargetOfParameter(function);
    if (type == nullptr) {
      lacks_debug_info_ = true;
      return;
    }
    CloseStatement();
    std::vector<Root>& roots = roots_[turn_.node];
    roots.push_back({.name = {std::string(name), {roots.size()}},
                     .object = {type, reinterpret_cast<Address>(object)}});
    Writer constructor = WriterOf({});
    constructor.context.is_initial = true;
    RecordChanges(constructor);
    boot_writes_.erase(turn_.node);
  }

  void PowerOff(NodeId node) override {
    const Writer power_cut = WriterOfNoFiber(node, Trigger::Kind::kPowerCut);
    events_.Keep(power_cut.event);
    for (Root& root : roots_[node]) Replace(root, nullptr, power_cut);
    roots_.erase(node);
    boot_writes_.erase(node);
    events_.PowerOff(node);
  }

  void BeginTurn(const Turn& turn) override {
    if (turn_.node != kJudge) {
      CloseStatement();
      if (FindUnseenWrites(kItemsOfQuickAudit)) RecordChanges(WriterOf({}));
      const bool ends_step = turn.fiber == nullptr;
      if (ends_step && FindUnseenWrites(kMostItems))
        RecordChanges(WriterOfNoFiber(turn_.node, Trigger::Kind::kUnknown));
      events_.EndTurn(turn_, turn);
    }
    turn_ = turn;
    turn_.name = events_.Intern(turn.name);  // a thread may rename itself during its turn
  }

  void BeforeWrite(const void* pointer, size_t bytes, const void* frame) override {
    if (turn_.node == kJudge) return;
    const auto address = reinterpret_cast<Address>(pointer);
    // The new items of the open statement are in no snapshot yet, so any write to the heap may hit one.
    const bool is_local = address - reinterpret_cast<Address>(turn_.stack) < turn_.stack_bytes;
    if (!is_local && is_inspected() && IsBooting()) NoteBootWrite(address, frame);
    const bool may_hit_new_item = open_.has_value() && !is_local;
    if (!may_hit_new_item && index_.Overlapping(address, bytes).empty()) return;

    std::array<const void*, kMostFrames> room;
    const Statement& statement = statements_.Find(ReadReturnAddresses(frame, turn_, room));
    if (open_.has_value() && open_->statement != statement) CloseStatement();
    for (Value* value : index_.Overlapping(address, bytes)) {
      value->MarkStale();
      if (!open_.has_value()) open_ = {statement, WriterOf(statement)};
    }
  }

  void Boot(bool has_snapshot) override { events_.Boot(turn_, has_snapshot); }
  void Deliver(const Delivery& delivery) override { events_.Deliver(delivery); }
  void TakeInput(const Input& input) override { events_.TakeInput(turn_, input); }
  void WakeByTimer(const void* fiber) override { events_.WakeByTimer(fiber); }
  void WakeByRunningFiber(const void* fiber) override { events_.WakeBy(turn_, fiber); }

  void NoteOutput(const Output& output, std::span<const void* const> returns) override {
    if (!is_inspected() || turn_.node == kJudge) return;
    CloseStatement();
    // An inspector compares the state between two entries.
    if (events_.IsReceipt(output) && FindUnseenWrites(kMostItems)) RecordChanges(WriterOf({}));
    // A reply has the place of its fiber's last lock, which may be in a correct helper of the handler.
    Statement statement = statements_.Find(returns);
    const auto handler = std::ranges::find(statement, events_.WorkOf(turn_).event->trigger.name,
                                           &SourceLine::function);
    if (output.kind == Output::Kind::kReply && handler != statement.end()) statement = {*handler};
    events_.AddAction(turn_, output, SiteOf(statement));
  }

  Answer Finish(NodeId accused) override {
    if (turn_.node != kJudge) {
      last_event_ = events_.WorkOf(turn_).event;
      events_.Keep(last_event_);
    }
    BeginTurn({.is_last_fiber_delayed = true});  // a crash ends the run in the middle of a turn
    answer_ = Refusal();
    if (!answer_.empty()) return {answer_, /*is_refusal=*/true};
    switch (query_.kind) {
      case Query::Kind::kPicture:
        answer_ = PictureJson(history_);
        break;
      case Query::Kind::kChanges:
        answer_ = ChangesText(history_, run_);
        break;
      case Query::Kind::kState:
        answer_ = StateText(query_, history_, run_, accused);
        break;
      case Query::Kind::kEvents:
        break;
    }
    if (is_inspected() || query_.kind == Query::Kind::kPicture) writes_ = WritesIn(history_, run_);
    return {answer_};
  }

  Stream Events() override { return {events_.events(), writes_}; }
  const Event* LastEvent() override { return last_event_.get(); }

  Leaf LeafAt(NodeId node, const void* address) override {
    for (const Value* value : index_.Overlapping(reinterpret_cast<Address>(address), 1)) {
      const Root* const root = RootOf(node, value);
      if (root == nullptr) continue;
      answer_ = PathOf(*value, root->name.path);
      return {answer_, value->type->is_holder() ? std::string_view() : value->text};
    }
    return {};
  }

  void MakeOpaque(std::string_view class_name) override { reader_.MakeOpaque(class_name); }

  void BeginEventsAt(std::string_view report) override { events_.BeginEventsAt(report); }

  // A snapshot keeps only the beginning of a long string.
  void CompareByLeaves() override {
    read_string_ = [this](const Value& string) {
      const Address data = memory_.Load(string.address + string.type->data);
      const size_t length = memory_.Load(string.address + string.type->count);
      return events_.Intern(memory_.IsAlive(data, length) ? CheckedMemory::View(data, length) : "");
    };
  }

 private:
  struct Root {
    FieldName name;
    Object object;
    ValuePtr snapshot;
  };

  struct Writer {
    Context context;
    std::shared_ptr<Event> event;
  };
  struct OpenStatement {
    Statement statement;
    Writer writer;
  };
  struct BootWrite {
    size_t order = 0;
    std::array<const void*, 16> returns = {};
  };

  bool is_inspected() const { return query_.kind == Query::Kind::kEvents; }

  Writer WriterOf(const Statement& statement) {
    const EventLog::Work& work = events_.WorkOf(turn_);
    return {{.node = turn_.node,
             .moment = run_.Now(),
             .event = work.event.get(),
             .fiber = turn_.name,
             .is_woken = work.is_woken,
             .site = SiteOf(statement)},
            work.event};
  }

  Writer WriterOfNoFiber(NodeId node, Trigger::Kind kind) {
    const std::shared_ptr<Event> event = events_.Begin(node, {kind});
    return {{node, run_.Now(), event.get()}, event};
  }

  bool IsBooting() {
    const EventLog::Work& work = events_.WorkOf(turn_);
    return work.event->trigger.kind == Trigger::Kind::kBoot && !work.is_woken;
  }

  // An object becomes a root only after its constructor. Until then, the recorder remembers the last write
  // of each address, so that a value from the disk has its statement, too.
  void NoteBootWrite(Address address, const void* frame) {
    BootWrite& write = boot_writes_[turn_.node][address] = {++boot_write_count_};
    ReadReturnAddresses(frame, turn_, write.returns);
  }

  Site SiteOfBootWrite(NodeId node, const FieldChange& field) {
    const std::map<Address, BootWrite>& writes = boot_writes_[node];
    const auto end = writes.lower_bound(field.address + field.type->bytes);
    const auto last = std::ranges::max_element(writes.lower_bound(field.address), end, {},
                                               [](const auto& it) { return it.second.order; });
    return last != end ? SiteOf(statements_.Find(last->second.returns, /*is_boot=*/true)) : Site();
  }

  // Null if the value belongs to another machine.
  const Root* RootOf(NodeId node, const Value* value) {
    while (value->parent != nullptr) value = value->parent;
    for (const Root& root : roots_[node]) {
      if (root.snapshot.get() == value) return &root;
    }
    return nullptr;
  }

  void CloseStatement() {
    if (open_.has_value()) RecordChanges(open_->writer, Occasion::kAfterStatement);
    open_.reset();
  }

  // Compiled libraries have no hooks, and g++ has none for a struct that a call returns into a field.
  bool FindUnseenWrites(size_t most_items) {
    bool is_any_stale = false;
    for (const Root& root : roots_[turn_.node]) {
      Audit(*root.snapshot, most_items);
      if (root.snapshot->is_stale) is_any_stale = true;
    }
    return is_any_stale;
  }

  void RecordChanges(const Writer& writer, Occasion occasion = Occasion::kAfterTurn) {
    std::vector<Root>& roots = roots_[writer.context.node];
    std::vector<Object> objects;
    for (const Root& root : roots) objects.push_back(root.object);
    for (Root& root : roots)
      Replace(root, reader_.Snapshot(root.object, root.snapshot, objects, occasion), writer);
  }

  void Replace(Root& root, ValuePtr snapshot, const Writer& writer) {
    // Nobody needs the leaves that a power cut takes.
    for (FieldChange& field : CompareSnapshots(root.name, root.snapshot.get(), snapshot.get(),
                                               snapshot != nullptr ? read_string_ : nullptr)) {
      Context context = writer.context;
      if (context.is_initial) context.site = SiteOfBootWrite(context.node, field);
      events_.Keep(writer.event);
      history_.Add({context, std::move(field), writer.event});
      ++write_count_;
    }
    root.snapshot = std::move(snapshot);
  }

  std::string Refusal() const {
    if (!history_.paths().empty()) return ComplaintAbout(query_, history_);
    if (lacks_debug_info_) {
      return "Variables need debug information, and this program has none. Compile it with -g, as "
             "./lab --preset debug does.\n";
    }
    if (is_inspected()) return "";  // a constructor may have crashed
    return "This run has no variables: no server has reached its call of sim::ShowVariables, which "
           "follows its constructor, or its object has no fields.\n";
  }

  const Query& query_;
  RunFacts& run_;
  DebugInfo debug_info_;
  TypeTable types_{debug_info_, run_};
  StatementFinder statements_{debug_info_, run_};
  ValueIndex index_;
  ValueReader reader_{types_, index_, run_};
  CheckedMemory memory_{run_};
  StringReader read_string_;
  size_t write_count_ = 0;
  EventLog events_{run_, is_inspected(), write_count_};
  History history_{query_};
  std::map<NodeId, std::map<Address, BootWrite>> boot_writes_;
  size_t boot_write_count_ = 0;

  std::map<NodeId, std::vector<Root>> roots_;
  bool lacks_debug_info_ = false;
  Turn turn_;
  std::shared_ptr<Event> last_event_;
  std::optional<OpenStatement> open_;
  std::string answer_;
  std::vector<Write> writes_;
};

}  // namespace

extern "C" [[gnu::visibility("default")]] Recorder* raftlab_make_recorder(const Query& query,
                                                                          RunFacts& run) {
  return new SnapshotRecorder(query, run);
}

}  // namespace sim::variables
