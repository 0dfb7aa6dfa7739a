// Holds the samples that a scan or merge has collected for a `series_question`. Not thread-safe.
//
// Until duplicates from replicas have been removed, a line's text is replaced by a "stand-in",
// which holds its hash and its sample. Replicas may lack labels or metadata, and so give different
// samples. The stand-in of the most complete replica sorts first and is the only one counted.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/query/aggregate.h"
#include "oklog/query/interval_cursor.h"
#include "oklog/query/series_question.h"
#include "oklog/query/table_memory.h"

namespace oklog {

inline constexpr std::size_t series_key_bytes_max = std::size_t{256} * 1024;

// The reason why the samples were discarded, other than exceeding a limit of the `series_table`.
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

  // `level` is the level in the record's text, if known.
  void add(const record_view& r, std::optional<line_level> level = {});
  void add_line(const counted_line& line) override { add(line.record); }
  std::string_view stand_in(const record_view& r) override;
  // REQUIRES: the calls are made in record order (rule K1).
  void add_stand_in(const counted_line& line) override;

  bool accepts(batch_kind kind) const override { return kind == batch_kind::samples; }
  void add_samples(const sample_batch& batch) override;

  void merge(const aggregate& table) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;

  bool full() const override;
  std::size_t bytes() const override { return table_.bytes(); }
  bool charges_itself() const override { return true; }
  series_refusal refusal() const { return refusal_; }
  // Returns true if some samples come from lines whose labels are unknown (rule K28).
  bool unlabelled() const { return unlabelled_; }

 private:
  series_sampler& sampler();
  void charge();
  void add_sample(const series_sample& sample, const ulid& id, std::uint32_t span, bool labelled);
  bool is_new(const record_view& r);
  void refuse(series_refusal why);

  std::shared_ptr<const series_question> question_;
  std::shared_ptr<table_memory> memory_;
  std::unique_ptr<series_sampler> sampler_;  // Created on first use.
  interval_cursor spans_;
  series_table table_;
  std::size_t charged_ = 0;
  unsigned uncharged_samples_ = 0;
  series_refusal refusal_ = series_refusal::none;
  bool unlabelled_ = false;
  std::string stand_in_;
  // The ID and hash of the last stand-in, and the topics of all stand-ins with that ID and hash.
  std::pair<ulid, std::uint64_t> last_;
  std::vector<std::string> last_topics_;
};

}  // namespace oklog
