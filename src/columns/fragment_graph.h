// Groups the pieces of an open block into runs. A piece is constant text plus a value, and a run is
// a sequence of pieces that always occur together. A line has a few runs, and often just one.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "columns/directory.h"
#include "oklog/base/bytes.h"

namespace oklog::columns {

class fragment_graph {
 public:
  static constexpr std::uint32_t no_column = UINT32_MAX;

  struct range {
    std::uint32_t begin = 0;
    std::uint32_t size = 0;
  };
  struct piece {
    std::string_view literal;
    std::uint32_t column = no_column;
    range columns;  // The containers that begin in the literal, followed by `column`.
    range followers;
  };
  struct run {
    range pieces;
    range followers;  // Empty if the run ends a line.
  };

  // The graph keeps views into `bytes`.
  result<> parse(std::string_view bytes, const directory& contents);

  // Run 0 marks the beginning of a line. It has no text and never follows another run.
  std::span<const run> runs() const { return runs_; }
  std::span<const piece> pieces_of(const run& r) const { return part(ordered_, r.pieces); }
  std::span<const std::uint32_t> followers_of(const run& r) const {
    return part(followers_, r.followers);
  }
  // Returns an upper bound for the indexes in every `followers` range.
  std::size_t follower_count() const { return followers_.size(); }
  std::span<const std::uint32_t> columns_of(const piece& p) const {
    return part(columns_, p.columns);
  }

 private:
  template <class T>
  static std::span<const T> part(const std::vector<T>& all, range r) {
    return {all.data() + r.begin, r.size};
  }
  bool parse_piece(bytes_reader& in, const directory& contents, piece& out);
  void group_into_runs();

  std::vector<piece> pieces_;
  std::vector<piece> ordered_;  // The pieces, grouped by run.
  std::vector<std::uint32_t> columns_;
  std::vector<std::uint32_t> followers_;  // Piece numbers, later replaced with run numbers.
  std::vector<run> runs_;
  std::vector<std::uint32_t> ways_in_;
  std::vector<std::uint32_t> run_of_;
};

}  // namespace oklog::columns
