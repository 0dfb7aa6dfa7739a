// The aggregate for pass 2, which collects a query's first matches and counts their field values.
#pragma once

#include <map>
#include <tuple>

#include "features/changes/counts/questions.h"

namespace oklog::changes {

class probe_table final : public block_table {
 public:
  explicit probe_table(std::shared_ptr<const probe_spec> asked) : asked_(std::move(asked)) {}

  const block_question& question() const override { return *asked_; }
  void add_line(const counted_line& line) override;
  result<> add_block(const shaped_lines& block) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;
  std::size_t bytes() const override;

  probe_counts to_counts() const;

 private:
  void add_text(const ulid& id, const record_origin& origin, std::string_view text,
                std::uint64_t weight);
  void keep(const ulid& id, probed_line line);
  void count(const line_value& value);
  std::vector<line_value> frequent_values() const;

  std::shared_ptr<const probe_spec> asked_;
  std::uint64_t lines_ = 0;
  std::uint64_t last_ms_ = 0;
  std::multimap<ulid, probed_line> first_lines_;
  std::map<std::tuple<std::string, std::string, bool>, std::uint64_t, std::less<>> values_;
};

}  // namespace oklog::changes
