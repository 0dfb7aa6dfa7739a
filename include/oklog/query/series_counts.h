// The samples that a scan or a merge has gathered for a series_question. For one thread at a time.
//
// While equal records have yet to be merged, a "stand-in" replaces the text: its hash, and the
// line's sample. Copies of a record may know different things about it, and so have different
// samples. The stand-in of the copy that knows most sorts first, and only that one counts.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/query/aggregate.h"
#include "oklog/query/series_question.h"
#include "oklog/query/span_cursor.h"
#include "oklog/query/table_memory.h"

namespace oklog {

inline constexpr std::size_t series_key_bytes_max = std::size_t{256} * 1024;

// Why the samples were dropped, if not for a limit of the table itself.
enum class series_refusal : std::uint8_t { none, no_memory, long_key };

class series_counts final : public aggregate {
 public:
  // `memory` may be null.
  series_counts(std::shared_ptr<const series_question> question,
                std::shared_ptr<table_memory> memory);
  ~series_counts() override;
  series_counts(const series_counts&) = delete;
  series_counts& operator=(const series_counts&) = delete;

  const series_question& question() const { return *question_; }
  const series_table& table() const { return table_; }

  // `level`: that of its text, if it is known.
  void add(const record_view& r, std::optional<line_level> level = {});
  void add_line(const counted_line& line) override { add(line.record); }
  std::string_view stand_in(const record_view& r) override;
  // REQUIRES: in the order of records (rule K1).
  void add_stand_in(const counted_line& line) override;

  // For callers that find the samples of many lines at once. They add them to the table, and then
  // call charge().
  series_sampler& sampler();
  series_table& table() { return table_; }
  void note_unlabelled() { unlabelled_ = true; }
  void charge();

  void merge(const aggregate& table) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;

  bool full() const override;
  std::size_t bytes() const override { return table_.bytes(); }
  bool charges_itself() const override { return true; }
  series_refusal refusal() const { return refusal_; }
  // Some samples are of lines whose labels are unknown (rule K28).
  bool unlabelled() const { return unlabelled_; }

 private:
  void add_sample(const series_sample& sample, const ulid& id, std::uint32_t span, bool labelled);
  bool is_new(const record_view& r);
  void refuse(series_refusal why);

  std::shared_ptr<const series_question> question_;
  std::shared_ptr<table_memory> memory_;
  std::unique_ptr<series_sampler> sampler_;  // made when it is first needed
  span_cursor spans_;
  series_table table_;
  std::size_t charged_ = 0;
  unsigned uncharged_samples_ = 0;
  series_refusal refusal_ = series_refusal::none;
  bool unlabelled_ = false;
  std::string stand_in_;
  // Of the last stand-in that was added, and the topics of those with the same id and hash.
  std::pair<ulid, std::uint64_t> last_;
  std::vector<std::string> last_topics_;
};

}  // namespace oklog
