// Part of Raftlab, under the MIT License (see LICENSE).
//
// The choice of a story's events, and their words, on streams that are made by hand.

#include "report/story/event_choice.h"

#include <deque>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "labgob/labgob.h"
#include "report/story/event_words.h"
#include "report/story/seen_events.h"

namespace sim::variables {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

struct NumberedRequest {
  std::string text = std::string(200, 'x');
  int64_t first_long_field_name = 0;
  int64_t second_long_field_name = 0;
  int64_t sequence = 0;
};
BOOST_DESCRIBE_STRUCT(NumberedRequest, (),
                      (text, first_long_field_name, second_long_field_name, sequence))

// All events are those of n0, which is accused. The n-th one happens at the time n.
class EventChoice : public testing::Test {
 protected:
  EventChoice() { writes_.reserve(20); }

  Event& Gets(const std::string& method) {
    const Nanos now = std::ssize(events_) + 1;
    Event& event = events_.emplace_back(
        Event{.moment = {now, now, now},
              .trigger = {.kind = Trigger::Kind::kRequest, .name = method, .peer = 1}});
    listed_.push_back(&event);
    return event;
  }

  Event& Boots() {
    Event& event = Gets("boot");
    event.trigger.kind = Trigger::Kind::kBoot;
    event.previous_boot = std::exchange(last_boot_, &event);
    return event;
  }

  // Each write has a line of its own.
  Write& Writes(Event& event, Detail detail) {
    Write& write = writes_.emplace_back();
    write.event = &event;
    write.number = writes_.size() - 1;
    write.site.line =
        &lines_.emplace_back(SourceLine{"F", "a.cc", static_cast<int>(writes_.size())});
    write.path = detail.path;
    write.details = {std::move(detail)};
    event.writes.push_back(&write);
    return write;
  }

  Write& Changes(Event& event) { return Writes(event, {.path = "x", .before = "0", .after = "1"}); }

  // The failure is about this reply.
  void Replies(Event& event) {
    event.actions = {{.kind = Output::Kind::kReply, .at = event.moment.at}};
    incident_.traced_outputs.push_back({.at = event.moment.at,
                                        .kind = Output::Kind::kReply,
                                        .rank = static_cast<int>(incident_.traced_outputs.size())});
  }

  // The events of the screen, in the order of rank.
  std::vector<StoryEvent> Story() {
    const Stream stream = {listed_, writes_};
    VariableEvidence evidence;
    PutIntoWords(ChooseEvents(stream, incident_, clues_), stream, incident_, {}, Evidence(),
                 &evidence);
    std::erase_if(evidence.events, [](const StoryEvent& it) { return !it.is_marked; });
    return evidence.events;
  }

  std::vector<Nanos> Times() {
    std::vector<Nanos> times;
    for (const StoryEvent& event : Story()) times.push_back(event.at_ns);
    return times;
  }

  // The times of the events that only the whole report and the picture have.
  std::vector<Nanos> Background() {
    std::vector<Nanos> times;
    for (const ChosenEvent& chosen : ChooseEvents({listed_, writes_}, incident_, clues_)) {
      if (chosen.rank == Rank::kBackground) times.push_back(chosen.event->moment.at);
    }
    return times;
  }

  // An event of this machine, about the call with this number. Its peer is the other one of n0 and n1.
  Event& OfCall(NodeId node, Trigger::Kind kind, uint64_t call, std::string_view request = "") {
    Event& event = Gets("Call");
    event.node = node;
    event.trigger = {
        .kind = kind, .name = "Call", .peer = 1 - node, .message = call, .request = request};
    return event;
  }

  static void Sends(Event& event, std::string_view request) {
    event.actions.push_back(
        {.at = event.moment.at, .name = "Call", .peer = 1 - event.node, .bytes = request});
  }

  std::vector<std::string> QuotedPlaces() {
    std::vector<std::string> places;
    for (const StoryEvent& event : Story()) {
      for (const StoryRow& row : event.rows) {
        if (row.is_quoted) places.push_back(row.code.place);
      }
    }
    return places;
  }

  Incident incident_ = {.accused = 0, .verdict = Verdict::kSafety};
  Clues clues_;

 private:
  std::deque<Event> events_;
  std::vector<const Event*> listed_;
  std::vector<Write> writes_;
  std::deque<SourceLine> lines_;
  const Event* last_boot_ = nullptr;
};

TEST_F(EventChoice, TheNamedEventAndItsOriginBeatRecentOnes) {
  clues_.origins = {SelectedEvent::Of(Changes(Gets("Snapshot")))};
  Changes(Gets("Unrelated"));
  Replies(Gets("Named"));
  Changes(Gets("Recent"));
  EXPECT_THAT(Times(), ElementsAre(3, 1));
}

TEST_F(EventChoice, ManyFindingsLeaveRoomForTheNamedEventAndTheOrigin) {
  clues_.is_conclusive = true;
  for (int i = 0; i < 7; ++i) clues_.findings.push_back(SelectedEvent::Of(Changes(Gets("Wrong"))));
  clues_.origins = {SelectedEvent::Of(Changes(Gets("Snapshot")))};
  Replies(Gets("Named"));
  EXPECT_THAT(Times(), ElementsAre(1, 2, 3, 9, 8));
}

TEST_F(EventChoice, ATimeoutShowsNoRecentEvent) {
  Changes(Gets("Old"));
  Changes(Gets("Last"));
  EXPECT_THAT(Times(), ElementsAre(2));
  incident_.verdict = Verdict::kLiveness;
  EXPECT_THAT(Times(), IsEmpty());
  clues_.failed_at = 2;  // the test has reacted to these events
  EXPECT_THAT(Times(), ElementsAre(2, 1));
}

TEST_F(EventChoice, ARestartBetweenTwoContradictingEventsIsTheirOrigin) {
  Boots();
  Replies(Gets("Vote"));
  Boots();
  Replies(Gets("Vote"));
  Boots();
  incident_.lines = {2};
  EXPECT_THAT(Times(), ElementsAre(2, 4, 3));
}

TEST_F(EventChoice, OnlyAWriteThatIsProvenWrongIsQuoted) {
  Event& named = Gets("Named");
  Changes(named);
  Replies(named);
  clues_.findings = {SelectedEvent::Of(Changes(Gets("Suspect")))};
  EXPECT_THAT(QuotedPlaces(), IsEmpty());
  clues_.findings.front().is_decisive = true;
  EXPECT_THAT(QuotedPlaces(), ElementsAre("a.cc:2"));
}

TEST_F(EventChoice, TheLinesThatTheSentenceNamesReplaceUnrelatedEvents) {
  Changes(Gets("Unrelated"));
  incident_.places = {"b.cc:7", "b.cc:9"};
  EXPECT_THAT(QuotedPlaces(), ElementsAre("b.cc:7", "b.cc:9"));
  EXPECT_EQ(Story().size(), 1U);
}

TEST_F(EventChoice, ALongRequestKeepsEachNumber) {
  const std::string request = labgob::Encode(NumberedRequest{.sequence = 7});
  Event& named = Gets("Named");
  named.trigger.request = request;
  Replies(named);
  const StoryEvent told = Story().front();
  std::string text = told.heading;
  for (const StoryRow& row : told.rows) text += " " + row.text;
  EXPECT_THAT(text,
              testing::HasSubstr("first_long_field_name=0 second_long_field_name=0 sequence=7"));
}

TEST_F(EventChoice, AnInsertedItemHasItsFinalValue) {
  Event& put = Gets("Put");
  const Write& insertion =
      Writes(put, {.kind = Detail::Kind::kAdded, .path = "m[1]", .after = "0"});
  Writes(put, {.path = "m[1]", .before = "0", .after = "5"}).site = {};
  clues_.findings = {SelectedEvent::Of(insertion)};
  EXPECT_EQ(Story().front().rows.at(0).text, "m[1] = 5");
}

TEST_F(EventChoice, ARowNamesTheLineThatHasWrittenItsValue) {
  Event& named = Gets("Named");
  Writes(named, {.path = "x", .before = "0", .after = "1"});
  Writes(named, {.path = "y", .before = "0", .after = "1"});
  Writes(named, {.path = "x", .before = "1", .after = "2"});
  Replies(named);
  const StoryRow row = Story().front().rows.at(0);
  EXPECT_EQ(row.text, "x: 0 -> 2, y: 0 -> 1");
  EXPECT_EQ(row.code.place, "a.cc:3");
}

TEST_F(EventChoice, ANamedReplyLeadsBackToItsHandlerAndToItsRequest) {
  using enum Trigger::Kind;
  Sends(OfCall(0, kTimer, 0), "wanted");
  Sends(OfCall(0, kTimer, 0), "other");
  OfCall(1, kRequest, 7, "wanted");
  OfCall(1, kRequest, 8, "other");
  Replies(OfCall(0, kReply, 7, "wanted"));
  EXPECT_THAT(Times(), ElementsAre(5));
  EXPECT_THAT(Background(), ElementsAre(3, 1));
}

TEST_F(EventChoice, AnAccusedOperationHasItsOwnLostReplies) {
  using enum Trigger::Kind;
  OfCall(1, kRequest, 1);
  OfCall(0, kLostCall, 1);  // of an earlier operation
  OfCall(0, kCallOfTest, 0);
  OfCall(1, kRequest, 2);
  OfCall(0, kLostCall, 2);
  OfCall(0, kLostCall, 3);  // has reached no server
  Sends(OfCall(0, kTimer, 0), "last try");
  incident_.traced_outputs = {{.at = 7}};
  EXPECT_THAT(Background(), IsEmpty());
  incident_.is_about_operation = true;
  EXPECT_THAT(Background(), ElementsAre(5, 4));
}

TEST_F(EventChoice, AWrongAnswerOfAnUnknownProtocolHasItsServersLastTwoChanges) {
  const auto saves = [this](std::string_view state) {
    Event& event = Gets("Set");
    event.actions = {{.kind = Output::Kind::kPersist, .at = event.moment.at, .bytes = state}};
  };
  for (const std::string_view state : {"41", "42", "41", "41"}) saves(state);
  Replies(Gets("Get"));
  saves("43");
  incident_.is_about_operation = true;
  EXPECT_THAT(Background(), IsEmpty());
  clues_.knows_protocol = false;
  EXPECT_THAT(Background(), ElementsAre(2, 3));
}

TEST(SeenEvents, ALateReplyBelongsToItsRequestAndAnIdleTimerIsNoEvent) {
  SeenEvents seen;
  seen.OnDelivery({.node = 0, .peer = 1, .input = 7, .method = "Kv.Get", .request = "key"});
  const Input request = {.id = 7};
  seen.BeforeStep(0, 1, {&request, 1});
  seen.BeforeStep(0, 2, {});
  seen.BeforeStep(0, 3, {});
  seen.OnOutput(0, {.kind = Output::Kind::kPersist, .at = 3});
  seen.OnOutput(0, {.kind = Output::Kind::kReply, .at = 4, .id = 7, .bytes = "value"});
  const Stream stream = seen.Events();
  ASSERT_EQ(stream.events.size(), 2U);
  EXPECT_EQ(stream.events[0]->trigger.name, "Get");
  EXPECT_EQ(stream.events[0]->actions.at(0).bytes, "value");
  EXPECT_EQ(stream.events[1]->trigger.kind, Trigger::Kind::kTimer);
  EXPECT_EQ(stream.events[1]->moment.at, 3);
}

}  // namespace
}  // namespace sim::variables
