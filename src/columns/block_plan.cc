#include "columns/block_plan.h"

#include <algorithm>

#include "columns/format.h"

namespace oklog::columns {
namespace {

constexpr std::uint32_t piece_uses_min = 4;

}  // namespace

void block_plan::make(cut_text& cut, const fragment_table& pieces) {
  planned_.resize(pieces.size());
  count_followers(cut);
  if (make_rare_lines_whole(cut)) count_followers(cut);
  number_pieces();
  write_pieces(pieces);
  distribute(cut);
}

void block_plan::count_followers(const cut_text& cut) {
  for (planned_fragment& p : planned_) {
    p.uses = 0;
    p.number = 0;
    p.followers.clear();
  }
  for (const cut_line& line : cut.lines) {
    fragment_number before = line_begin_piece;
    for (const fragment_number next : cut.path_of(line)) {
      std::vector<follower>& followers = planned_[before].followers;
      std::size_t i = 0;
      while (i < followers.size() && followers[i].piece != next) ++i;
      if (i == followers.size()) followers.push_back({next, 0});
      ++followers[i].uses;
      if (i > 0 && followers[i].uses > followers[i - 1].uses) {
        std::swap(followers[i], followers[i - 1]);
      }
      before = next;
    }
  }
  for (planned_fragment& p : planned_) {
    std::ranges::stable_sort(p.followers, std::greater(), &follower::uses);
    for (const follower& f : p.followers) planned_[f.piece].uses += f.uses;
  }
}

bool block_plan::make_rare_lines_whole(cut_text& cut) {
  const auto is_rare = [](const planned_fragment& p) {
    return p.uses > 0 && p.uses < piece_uses_min;
  };
  if (std::none_of(planned_.begin() + whole_line_piece + 1, planned_.end(), is_rare)) return false;
  for (cut_line& line : cut.lines) {
    const auto has_rare = [&](fragment_number number) { return is_rare(planned_[number]); };
    if (std::ranges::none_of(cut.path_of(line), has_rare)) continue;
    cut.path[line.first_piece] = whole_line_piece;
    line.pieces = 1;
    line.first_value = static_cast<std::uint32_t>(cut.values.size());
    cut.values.push_back(line.text);
  }
  return true;
}

void block_plan::number_pieces() {
  order_.assign(1, line_begin_piece);
  for (std::size_t i = 0; i < order_.size(); ++i) {
    for (const follower& f : planned_[order_[i]].followers) {
      if (planned_[f.piece].number != 0) continue;
      planned_[f.piece].number = static_cast<std::uint32_t>(order_.size());
      order_.push_back(f.piece);
    }
  }
}

void block_plan::write_pieces(const fragment_table& pieces) {
  column_numbers_.clear();
  columns_.clear();
  piece_bytes_.clear();
  for (const fragment_number number : order_) {
    const piece& p = pieces[number];
    planned_fragment& planned = planned_[number];
    put_text(piece_bytes_, p.literal);
    put_varint(piece_bytes_, p.containers.size());
    for (const std::uint32_t name : p.containers) {
      put_varint(piece_bytes_,
                 count_column(pieces.names(), name, value_kind::container, planned.uses));
    }
    planned.has_value = p.has_value;
    if (p.has_value) planned.column = count_column(pieces.names(), p.name, p.kind, planned.uses);
    put_varint(piece_bytes_, p.has_value ? planned.column + 1 : 0);
    put_varint(piece_bytes_, planned.followers.size());
    for (const follower& f : planned.followers) put_varint(piece_bytes_, planned_[f.piece].number);
  }
}

// Each combination of name and kind has its own column, so that "5" and 5 are restored as written.
std::uint32_t block_plan::count_column(const name_table& names, std::uint32_t name, value_kind kind,
                                       std::uint32_t uses) {
  const auto [at, is_new] = column_numbers_.try_emplace(
      {names.column_name(name), kind}, static_cast<std::uint32_t>(columns_.size()));
  if (is_new) columns_.push_back({at->first.first, kind});
  columns_[at->second].count += uses;
  return at->second;
}

void block_plan::distribute(const cut_text& cut) {
  next_value_.clear();
  std::uint32_t count = 0;
  for (planned_column& c : columns_) {
    c.first_value = count;
    next_value_.push_back(count);
    if (c.kind != value_kind::container) count += c.count;
  }
  values_.resize(count);
  first_steps_.clear();
  other_steps_.clear();
  whole_bytes_ = 0;
  for (const cut_line& line : cut.lines) {
    if (cut.path[line.first_piece] == whole_line_piece) whole_bytes_ += line.text.size + 1;
    const text_span* value = cut.values.data() + line.first_value;
    const planned_fragment* current = &planned_[line_begin_piece];
    std::string* steps = &first_steps_;
    for (const fragment_number next : cut.path_of(line)) {
      if (current->followers.size() > 1) {
        const auto found = std::ranges::find(current->followers, next, &follower::piece);
        put_step(*steps, static_cast<std::size_t>(found - current->followers.begin()));
      }
      steps = &other_steps_;
      current = &planned_[next];
      if (current->has_value) values_[next_value_[current->column]++] = *value++;
    }
  }
}

}  // namespace oklog::columns
