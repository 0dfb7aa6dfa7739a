#include "columns/fragment_graph.h"

#include "columns/format.h"

namespace oklog::columns {

result<> fragment_graph::parse(std::string_view bytes, const directory& contents) {
  pieces_.assign(contents.pieces, {});
  columns_.clear();
  followers_.clear();
  bytes_reader in(bytes);
  for (piece& p : pieces_) {
    if (!parse_piece(in, contents, p)) return damaged("invalid template piece");
    const bool first = &p == pieces_.data();
    const bool valid = first ? p.literal.empty() && p.columns.size == 0 && p.followers.size > 0
                             : p.column != no_column || p.followers.size == 0;
    if (!valid) return damaged("a template piece has no value and does not end its line");
  }
  if (!in.at_end())
    return damaged("there are more template pieces than the block's directory lists");
  group_into_runs();
  return {};
}

bool fragment_graph::parse_piece(bytes_reader& in, const directory& contents, piece& out) {
  const auto add_column = [&](std::uint64_t column, bool container) {
    if (column >= contents.columns.size()) return false;
    columns_.push_back(static_cast<std::uint32_t>(column));
    const value_kind kind = contents.columns[column].kind;
    return container ? kind == value_kind::container : kind <= value_kind::line;
  };
  out.literal = take_text(in);
  out.columns.begin = static_cast<std::uint32_t>(columns_.size());
  const std::uint64_t containers = in.take_varint();
  if (containers > out.literal.size()) return false;
  for (std::uint64_t i = 0; i < containers; ++i) {
    if (!add_column(in.take_varint(), true)) return false;
  }
  if (const std::uint64_t column = in.take_varint(); column > 0) {
    if (!add_column(column - 1, false)) return false;
    out.column = columns_.back();
  }
  out.columns.size = static_cast<std::uint32_t>(columns_.size()) - out.columns.begin;
  const std::uint64_t followers = in.take_varint();
  if (followers >= contents.pieces ||
      followers_.size() + followers > contents.values + contents.lines) {
    return false;
  }
  out.followers = {static_cast<std::uint32_t>(followers_.size()),
                   static_cast<std::uint32_t>(followers)};
  for (std::uint64_t i = 0; i < followers; ++i) {
    const std::uint64_t follower = in.take_varint();
    if (follower == 0 || follower >= contents.pieces) return false;
    followers_.push_back(static_cast<std::uint32_t>(follower));
  }
  return in.ok() && !has_line_feed(out.literal);
}

// A piece extends a run if it has a single predecessor and is that predecessor's only follower.
void fragment_graph::group_into_runs() {
  ways_in_.assign(pieces_.size(), 0);
  for (const piece& p : pieces_) {
    const bool forks = p.followers.size > 1 || &p == pieces_.data();
    for (const std::uint32_t next : part(followers_, p.followers)) ways_in_[next] += forks ? 2 : 1;
  }
  runs_.clear();
  ordered_.clear();
  run_of_.assign(pieces_.size(), 0);
  for (std::size_t first = 0; first < pieces_.size(); ++first) {
    if (ways_in_[first] == 1) continue;
    run_of_[first] = static_cast<std::uint32_t>(runs_.size());
    const auto begin = static_cast<std::uint32_t>(ordered_.size());
    ordered_.push_back(pieces_[first]);
    while (ordered_.back().followers.size == 1) {
      const std::uint32_t next = followers_[ordered_.back().followers.begin];
      if (ways_in_[next] != 1) break;
      ordered_.push_back(pieces_[next]);
    }
    const auto size = static_cast<std::uint32_t>(ordered_.size()) - begin;
    runs_.push_back({{begin, size}, ordered_.back().followers});
  }
  for (std::uint32_t& follower : followers_) follower = run_of_[follower];
}

}  // namespace oklog::columns
