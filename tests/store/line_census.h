// A block table that counts every line exactly. The tables of `oklog changes` get their lines in
// the same way, but they sample and truncate, which could hide a line that is missing or wrong.
#pragma once

#include <map>
#include <numeric>

#include "oklog/base/bytes.h"
#include "oklog/query/tables/block_table.h"

namespace oklog::line_census {

// Selects what the table records about a line, besides its second, topic, service and level.
enum class detail {
  levels,    // It records nothing else, so the scan may skim blocks.
  patterns,  // It records the pattern and the text.
  ids,       // It records the pattern, the text and the exact ID.
};

class census_question final : public block_question {
 public:
  explicit census_question(detail wanted, format_choice formats = {})
      : block_question(std::move(formats)), wanted_(wanted) {}

  std::string text() const override { return "census" + std::to_string(static_cast<int>(wanted_)); }
  std::unique_ptr<block_table> make_table() const override;
  std::string cache_key(std::uint64_t /*last_ms*/) const override { return text(); }
  bool needs_ids() const override { return wanted_ == detail::ids; }
  bool may_skim(std::uint64_t, std::uint64_t) const override { return !needs_text(); }
  bool needs_text() const { return wanted_ != detail::levels; }

 private:
  detail wanted_;
};

class census_table final : public block_table {
 public:
  explicit census_table(std::shared_ptr<const census_question> asked) : asked_(std::move(asked)) {}

  const block_question& question() const override { return *asked_; }

  void add_line(const counted_line& line) override {
    const record_view& r = line.record;
    shaped_lines::source source = source_of(origin_of(r), r.text, reader_, asked_->formats());
    const std::string service(source.service);
    source.service = service;
    const masked_line shape = reader_.shape(r.text);
    count(r.id, source, source.level.value_or(shape.level), shape.text, r.text);
  }

  result<> add_block(const shaped_lines& block) override {
    shaped_lines::texts texts(block.lines.size());
    if (asked_->needs_text()) {
      std::vector<std::uint32_t> all(block.lines.size());
      std::iota(all.begin(), all.end(), 0U);
      TRY_LET(texts, block.read(all));
    }
    for (std::size_t i = 0; i < texts.size(); ++i) {
      const shaped_lines::line& line = block.lines[i];
      count(line.id, block.sources[line.source], block.level_of(line),
            block.shapes[line.shape].text, texts[i]);
    }
    return {};
  }

  void pack(std::string& out) const override {
    put_varint(out, lines_.size());
    for (const auto& [key, lines] : lines_) {
      put_text(out, key);
      put_varint(out, lines);
    }
  }

  bool unpack(bytes_reader& in) override {
    for (std::uint64_t left = in.take_varint(); left > 0 && in.ok(); --left) {
      std::uint64_t& lines = lines_[std::string(take_text(in))];
      lines += in.take_varint();
    }
    return in.ok();
  }

  std::size_t bytes() const override { return lines_.size() * 256; }

  // Maps the description of a line to the number of such lines.
  const std::map<std::string, std::uint64_t>& lines() const { return lines_; }

 private:
  void count(const ulid& id, const shaped_lines::source& source, line_level level,
             std::string_view pattern, std::string_view text) {
    std::string key = asked_->needs_ids() ? format(id) : std::to_string(id.ms() / 1000);
    for (const std::string_view part : {source.origin.topic, source.service, name(level)}) {
      key.append(" ").append(part);
    }
    if (asked_->needs_text()) key.append(" ").append(pattern).append(" ").append(text);
    ++lines_[key];
  }

  std::shared_ptr<const census_question> asked_;
  field_reader reader_;
  std::map<std::string, std::uint64_t> lines_;
};

inline std::unique_ptr<block_table> census_question::make_table() const {
  return std::make_unique<census_table>(
      std::static_pointer_cast<const census_question>(shared_from_this()));
}

}  // namespace oklog::line_census
