// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides when to take a snapshot, and which statement its changes belong to.
//
// A hook comes before its write, and one push_back has many writes. So a write only marks values, and
// opens its statement. The snapshot follows when another statement writes, or when the fiber's turn
// ends. All containers are whole by then.

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/answers.h"
#include "sim/variables/causes.h"
#include "sim/variables/containers.h"
#include "sim/variables/history.h"
#include "sim/variables/leaf_log.h"
#include "sim/variables/statements.h"
#include "sim/variables/value_reader.h"

namespace sim::variables {
namespace {

// The audit after a turn skips larger containers. The audit after a step covers them.
constexpr size_t kItemsOfQuickAudit = 16;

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
    RecordChanges({turn_.node, run_.Now(), kPlaceOfConstructor, "at its start"});
  }

  void PowerOff(NodeId node) override {
    for (Root& root : roots_[node])
      Replace(root, nullptr, {node, run_.Now(), "", "by a power cut"});
    roots_.erase(node);
    if (leaves_.has_value()) leaves_->PowerOff(node);
  }

  void BeginTurn(const Turn& turn) override {
    if (turn_.node != kJudge) {
      CloseStatement();
      if (FindUnseenWrites(kItemsOfQuickAudit)) RecordChanges(ContextOf({}));
      const bool ends_step = turn.fiber == nullptr;
      if (ends_step && FindUnseenWrites(kMostItems))
        RecordChanges({turn_.node, run_.Now(), PlaceOf({}), "in one of its fibers"});
      if (leaves_.has_value()) leaves_->EndTurn(turn_, turn);
    }
    turn_ = turn;
    turn_.name = fiber_name_ = turn.name;  // a thread may rename itself during its turn
  }

  void BeforeWrite(const void* pointer, size_t bytes, const void* frame) override {
    if (turn_.node == kJudge) return;
    const auto address = reinterpret_cast<Address>(pointer);
    // The new items of the open statement are in no snapshot yet, so any write to the heap may hit one.
    const bool is_local = address - reinterpret_cast<Address>(turn_.stack) < turn_.stack_bytes;
    if (leaves_.has_value() && !is_local && leaves_->IsBooting(turn_.node))
      leaves_->NoteBootWrite(turn_.node, address, statements_.Find(frame, turn_, /*is_boot=*/true));
    const bool may_hit_new_item = open_.has_value() && !is_local;
    if (!may_hit_new_item && index_.Overlapping(address, bytes).empty()) return;

    const Statement& statement = statements_.Find(frame, turn_);
    if (open_.has_value() && open_->statement != statement) CloseStatement();
    for (Value* value : index_.Overlapping(address, bytes)) {
      value->MarkStale();
      if (!open_.has_value()) open_ = {statement, ContextOf(statement)};
    }
  }

  void Deliver(const Delivery& delivery) override { causes_.Deliver(delivery); }
  void TakeInput(Input::Kind kind, uint64_t id, std::string_view method) override {
    causes_.TakeInput(turn_, kind, id, method);
  }
  void WakeByTimer(const void* fiber) override { causes_.WakeByTimer(fiber); }
  void WakeByRunningFiber(const void* fiber) override { causes_.WakeBy(turn_, fiber); }

  Answer Finish(NodeId accused) override {
    last_turn_ = ContextOf({});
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
      case Query::Kind::kWrites:
        break;
    }
    return {answer_};
  }

  std::span<const Write> Writes() override { return writes_ = WritesIn(history_); }

  Write LastTurn() override {
    return {.node = last_turn_.node,
            .moment = last_turn_.moment,
            .cause = last_turn_.cause,
            .trigger = last_turn_.trigger};
  }

  Leaf LeafAt(NodeId node, const void* address) override {
    for (const Value* value : index_.Overlapping(reinterpret_cast<Address>(address), 1)) {
      const Root* const root = RootOf(node, value);
      if (root == nullptr || !value->is_leaf() || value->type->is_holder()) continue;
      answer_ = PathOf(*value, root->name.path);
      return {answer_, value->text};
    }
    return {};
  }

  void MakeOpaque(std::string_view class_name) override { reader_.MakeOpaque(class_name); }

  void TraceLeaves() override {
    if (!leaves_.has_value()) leaves_.emplace(run_);
  }

  void NoteOutput(std::string_view name, std::string_view bytes) override {
    if (!leaves_.has_value() || turn_.node == kJudge) return;
    CloseStatement();
    if (FindUnseenWrites(kMostItems)) RecordChanges(ContextOf({}));
    leaves_->AddOutput(turn_, name, bytes);
  }

  std::span<const LeafEvent> Leaves() override {
    return leaves_.has_value() ? leaves_->events() : std::span<const LeafEvent>();
  }

 private:
  struct Root {
    FieldName name;
    Object object;
    ValuePtr snapshot;
  };

  struct OpenStatement {
    Statement statement;
    Context context;
  };

  Context ContextOf(const Statement& statement) {
    return {turn_.node, run_.Now(), PlaceOf(statement), causes_.Describe(turn_),
            causes_.TriggerOf(turn_)};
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
    if (open_.has_value()) RecordChanges(open_->context, Occasion::kAfterStatement);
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

  void RecordChanges(const Context& context, Occasion occasion = Occasion::kAfterTurn) {
    std::vector<Root>& roots = roots_[context.node];
    std::vector<Object> objects;
    for (const Root& root : roots) objects.push_back(root.object);
    for (Root& root : roots)
      Replace(root, reader_.Snapshot(root.object, root.snapshot, objects, occasion), context);
  }

  void Replace(Root& root, ValuePtr snapshot, const Context& context) {
    for (FieldChange& change : CompareSnapshots(root.name, root.snapshot.get(), snapshot.get()))
      history_.Add({context, std::move(change)});
    if (leaves_.has_value() && snapshot != nullptr) {
      const LeafEvent origin = {.node = context.node,
                                .moment = context.moment,
                                .fiber = turn_.name,
                                .place = context.place,
                                .path = root.name.path};
      leaves_->Compare(origin, root.snapshot.get(), *snapshot);
    }
    root.snapshot = std::move(snapshot);
  }

  std::string Refusal() const {
    if (!history_.paths().empty()) return ComplaintAbout(query_, history_);
    if (lacks_debug_info_) {
      return "Variables need debug information, and this program has none. Compile it with -g, as "
             "./lab --preset debug does.\n";
    }
    if (leaves_.has_value()) return "";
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
  Causes causes_;
  History history_{query_};
  std::optional<LeafLog> leaves_;

  std::map<NodeId, std::vector<Root>> roots_;
  bool lacks_debug_info_ = false;
  Turn turn_;
  std::string fiber_name_;
  Context last_turn_;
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
