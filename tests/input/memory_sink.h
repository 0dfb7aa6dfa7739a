// An in-memory sink that keeps its records across agent crashes, like an agent's spool.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "oklog/base/prng.h"
#include "oklog/input/agent_formats.h"
#include "oklog/input/input.h"

namespace oklog::input {

struct kept_record {
  std::string text;
  std::uint64_t ms = 0;
  stream_number stream = 0;
  bool continuation = false;
};

class memory_sink final : public sink {
 public:
  const std::map<std::string, std::string, std::less<>>& states() const override { return states_; }
  void forget(std::string_view source) override { states_.erase(std::string(source)); }
  stream_number open(const origin& of) override {
    origins_.push_back(of);
    return origins_.size();
  }
  void close(stream_number) override {}
  const agent_formats& formats() const override { return log_formats; }

  env::awaitable<result<mark>> add(stream_number to, std::span<const piece> pieces,
                                   position after) override {
    std::size_t bytes = 0;
    added one;
    for (const piece& p : pieces) {
      bytes += p.text.size();
      std::string_view text = p.text;
      if (p.lines == 0) one.records.push_back({std::string(text), p.ms, to, p.continuation});
      for (std::uint32_t i = 0; i < p.lines; ++i) {
        const std::size_t feed = text.find('\n');
        if (feed == text.npos) co_return fail(errc::invalid, "fewer lines than are said");
        one.records.push_back({std::string(text.substr(0, feed)), p.ms, to, false});
        text.remove_prefix(feed + 1);
      }
      if (p.lines > 0 && !text.empty()) co_return fail(errc::invalid, "more lines than are said");
    }
    if (bytes > add_bytes_max && pieces.size() > 1) co_return fail(errc::invalid, "too much");
    one.after = after;
    if (!after.source.empty()) states_[after.source] = after.state;
    adds_.push_back(std::move(one));
    co_return adds_.size();
  }
  mark safe() const override { return adds_.size(); }
  env::awaitable<result<>> until_safe(mark) override { co_return result<>(); }

  // Returns the records that were added after the mark `behind`.
  std::vector<kept_record> records(mark behind = 0) const {
    std::vector<kept_record> out;
    for (std::size_t i = behind; i < adds_.size(); ++i) {
      out.insert(out.end(), adds_[i].records.begin(), adds_[i].records.end());
    }
    return out;
  }
  std::vector<std::string> texts(mark behind = 0) const {
    std::vector<std::string> out;
    for (const kept_record& r : records(behind)) out.push_back(r.text);
    return out;
  }
  const origin& origin_of(stream_number n) const { return origins_.at(n - 1); }

  // Adds a saved state, as if an earlier run had left it.
  void plant_state(std::string source, std::string state) {
    states_[std::move(source)] = std::move(state);
  }

  // Simulates a crash in which up to `at_most` of the latest additions and their positions had not
  // reached the disk.
  void lose_some(prng& random, std::size_t at_most) {
    std::size_t n = random.below(at_most + 1);
    while (n-- > 0 && adds_.size() > synced_) adds_.pop_back();
    synced_ = adds_.size();
    states_.clear();
    for (const added& a : adds_) {
      if (!a.after.source.empty()) states_[a.after.source] = a.after.state;
    }
  }

  agent_formats log_formats;

 private:
  struct added {
    std::vector<kept_record> records;
    position after;
  };
  std::vector<added> adds_;
  std::size_t synced_ = 0;
  std::map<std::string, std::string, std::less<>> states_;
  std::vector<origin> origins_;
};

}  // namespace oklog::input
