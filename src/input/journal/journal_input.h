// Runs on the event loop, and adds a journal's records to the sink together with their cursors.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "input/journal/journal_source.h"
#include "oklog/env/env.h"
#include "oklog/input/input.h"
#include "oklog/loss/report.h"

namespace oklog::input {

class journal_input final : public input {
 public:
  using starter =
      std::function<result<std::unique_ptr<journal_source>>(const journal_cursors& places)>;

  // See journal_rule for `place`. `names` holds the input name of each rule, in order.
  // `topic` is the rules' topic, if they all have the same.
  journal_input(env::environment env, const std::string& place, starter start,
                std::vector<std::string> names = {""}, std::optional<std::string> topic = {});

  // Makes the status report this format of a rule for as long as the agent does not know it.
  void expect_format(const std::string& name) { is_format_known_.emplace(name, true); }

  env::awaitable<result<>> run(sink& to) override;
  env::awaitable<result<mark>> forget_places(sink& to) override;
  std::vector<source_status> status() const override;
  std::uint64_t read_until_ms() const override;

 private:
  struct open_stream {
    origin_ptr from;
    stream_number number = 0;
  };

  journal_cursors places_in(const sink& to) const;
  env::awaitable<void> follow_formats(const sink* to);
  env::awaitable<result<>> take_news(sink& to);
  void note(const sink& to, const journal_event& news);
  void report_gap(const sink& to, loss::event gap, const std::string& reason);
  // Adds the consecutive records from `at` that share a stream. Returns the index after them.
  env::awaitable<result<std::size_t>> add_run(sink& to, const std::vector<journal_event>& news,
                                              std::size_t at);
  stream_number stream_of(sink& to, const origin_ptr& from);
  void close_streams(sink& to);

  env::environment env_;
  std::string name_;  // The name prefix of the saved positions, to which a machine ID is added.
  starter start_;
  std::unique_ptr<journal_source> source_;
  std::map<const origin*, open_stream> streams_;
  std::uint64_t formats_fingerprint_ = 0;  // Identifies the formats that the source has.
  std::map<std::string, bool> is_format_known_;
  std::string trouble_;
  std::string broken_;
  std::vector<skipped_journal> skipped_;
  source_status status_;  // The status of the journal as a whole.
  std::vector<std::string> names_;
  std::optional<std::string> topic_;
  struct counts {
    std::uint64_t lines = 0;
    std::uint64_t bytes = 0;
  };
  std::map<std::string, counts> by_name_;
  std::optional<boot_time> reached_;
};

}  // namespace oklog::input
