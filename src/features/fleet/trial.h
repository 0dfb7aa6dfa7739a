// Protects a machine from bad inputs of the fleet: a new configuration of an input is on trial
// before it replaces the last good one. Pure.
//
// A trial is recorded on disk first, so that a crash can be blamed on it. After two crashes, or a
// minute without reading although there are lines, the agent returns to the last good
// configuration. It does not try the bad one again until somebody changes it, or stops and starts
// the input. If several were on trial during the crashes, each is then tried alone.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/agent_report.h"
#include "features/fleet/orders.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::fleet {

// The observed state of a running input.
struct input_observation {
  std::uint64_t lines = 0;  // read since the agent started
  std::uint64_t behind = 0;
  bool failing = false;  // none of its sources can be read
  std::string error;
};

class trials {
 public:
  static constexpr duration trial_time = std::chrono::minutes(1);
  static constexpr unsigned crashes_max = 2;

  struct text_of_input {
    document::version version;
    std::string text;  // JSON; empty: there is none
    friend bool operator==(const text_of_input&, const text_of_input&) = default;
  };
  struct running_input {
    std::string name;
    text_of_input is;
  };

  // Error: corruption.
  static result<trials> parse(std::string_view noted);
  std::string to_json() const;

  // Call when the agent starts. If it did not call end() last time, that counts as a crash of the
  // inputs on trial. Inputs that were not allowed are checked again, since the flags may have
  // changed.
  void begin();
  void end() { up_ = false; }

  // `all` is the result of merged().
  void follow(const orders& all);
  // Call once to_json() is on disk: the trials recorded there may start.
  void noted();
  // The inputs to run, by name. Paused ones have no text.
  std::vector<running_input> to_run() const;
  // Whether a trial is waiting to be recorded on disk.
  bool wants_note() const;

  enum class refusal { not_allowed, does_not_work };
  // The current configuration of that input does not work, or is not allowed on this machine.
  void refuse(std::string_view name, refusal why, std::string sentence);
  // Advances the trials by `d`, a time in which lines could be delivered. True if that changed what
  // is saved.
  bool pass(duration d, const std::map<std::string, input_observation, std::less<>>& seen);

  // Inputs to read again from the beginning. Each stays due until reset_done().
  std::vector<std::string> resets_due() const;
  void reset_done(std::string_view name);

  // For each input of the fleet: name, version, state, refused version and its reason.
  std::vector<input_report> report() const;

 private:
  enum class phase { none, waiting, trying };
  struct entry {
    wanted state = wanted::running;
    text_of_input good;
    bool worked = false;  // `good` has read lines, or had none to read
    text_of_input next;
    phase trial = phase::none;
    bool on_disk = false;  // the trial is recorded
    unsigned crashes = 0;
    bool alone = false;  // it crashed together with others, so it is tried alone
    text_of_input refused;
    refusal refused_for = refusal::does_not_work;
    std::string why;
    std::vector<ulid> resets;
    std::vector<ulid> resets_done;
    // Not saved.
    duration tried_for{};
    bool seen = false;
    std::uint64_t first_lines = 0;
  };
  static void take(entry& e, const order& o);
  static void give_up(entry& e, refusal why, std::string sentence);
  static bool judge(entry& e, duration d, const input_observation& s);
  static const text_of_input& in_force(const entry& e);
  void take_turns();

  std::map<std::string, entry, std::less<>> inputs_;
  bool up_ = false;
};

}  // namespace oklog::fleet
