#include "columns/template_plan.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "columns/format.h"

namespace oklog::columns {
namespace {

// Variables share a column if this many bytes of the preceding text are equal. If that text is too
// short to indicate what they mean, their positions in the line must also be equal.
constexpr std::size_t context_bytes = 6;
constexpr std::size_t telling_context_bytes = 3;
constexpr std::uint32_t distinct_positions_max = 16;

}  // namespace

bool template_plan::make(const template_text& cut) {
  column_keys_.clear();
  piece_keys_.clear();
  link_keys_.clear();
  columns_.clear();
  slot_columns_.clear();
  links_.clear();
  paths_.clear();
  path_links_.clear();
  path_steps_.clear();
  piece_keys_.add({});  // Piece 0 is the beginning of a line.
  for (const line_template& t : cut.templates) {
    add_template(cut, t);
    if (pieces() > pieces_max) return false;
  }
  write_pieces();
  distribute(cut);
  return true;
}

// A word or number that never changes becomes constant text. IDs always go into columns, because
// the block's filter then needs only one entry for each of them.
void template_plan::add_template(const template_text& cut, const line_template& t) {
  paths_.push_back({{static_cast<std::uint32_t>(path_links_.size()), 0}});
  const auto between = [&cut](std::uint32_t begin, std::uint32_t end) {
    return cut.view({begin, end - begin});
  };
  std::uint32_t literal = t.example.begin;
  std::uint32_t context = literal;
  for (std::uint32_t i = 0; i < t.slots; ++i) {
    const template_slot slot = cut.slots[t.first_slot + i];
    const text_span value = cut.variables[t.first_variable + i];
    const std::string_view before = between(context, value.begin);
    context = value.begin + value.size;
    std::uint32_t& column = slot_columns_.emplace_back(no_column);
    const bool may_be_constant =
        slot.type == variable_class::word || slot.type == variable_class::number;
    if (may_be_constant && !slot.varies) continue;
    column = column_for(slot, before, i);
    columns_[column].count += t.uses;
    add_piece(between(std::exchange(literal, context), value.begin), column, t.uses);
  }
  add_piece(between(literal, t.example.begin + t.example.size), no_column, t.uses);
}

// All IDs of one format share a column, so that zstd finds an ID that recurs in another template.
std::uint32_t template_plan::column_for(template_slot slot, std::string_view before,
                                        std::uint32_t position) {
  key_ = {static_cast<char>(slot.type), static_cast<char>(slot.format)};
  if (slot.type != variable_class::id) {
    if (before.size() < telling_context_bytes) {
      key_ += static_cast<char>(std::min(position, distinct_positions_max));
    }
    key_ += before.substr(before.size() - std::min(before.size(), context_bytes));
  }
  const std::uint32_t number = column_keys_.add(key_);
  if (number == columns_.size()) columns_.push_back({column_keys_[number], slot.type});
  return number;
}

// Appends a piece to the path of the newest template. Templates share their equal pieces.
void template_plan::add_piece(std::string_view literal, std::uint32_t column, std::uint32_t uses) {
  const bool is_first = paths_.back().links.size++ == 0;
  key_.clear();
  put_text(key_, literal);
  put_varint(key_, 0);  // The list of containers is empty.
  put_varint(key_, column == no_column ? 0 : column + 1);
  const link next{is_first ? 0 : links_[path_links_.back()].to, piece_keys_.add(key_)};
  key_.clear();
  put_int(key_, std::uint64_t{next.from} << 32 | next.to);
  const std::uint32_t taken = path_links_.emplace_back(link_keys_.add(key_));
  if (taken == links_.size()) links_.push_back(next);
  links_[taken].uses += uses;
}

// Writes each piece with its followers in order of frequency, which determines the links' steps.
void template_plan::write_pieces() {
  std::vector<link*> order;
  order.reserve(links_.size());
  for (link& l : links_) order.push_back(&l);
  std::ranges::stable_sort(order, [](const link* a, const link* b) {
    return a->from != b->from ? a->from < b->from : a->uses > b->uses;
  });
  piece_bytes_.assign(3, '\0');  // Piece 0 has no literal, no containers and no column.
  auto first = order.begin();
  for (std::uint32_t piece = 0; piece < pieces(); ++piece) {
    const auto end = std::find_if(first, order.end(), [=](link* l) { return l->from != piece; });
    const std::span followers(std::exchange(first, end), end);
    piece_bytes_ += piece_keys_[piece];
    put_varint(piece_bytes_, followers.size());
    for (std::size_t i = 0; i < followers.size(); ++i) {
      put_varint(piece_bytes_, followers[i]->to);
      if (followers.size() > 1) put_step(followers[i]->step, i);
    }
  }
}

void template_plan::distribute(const template_text& cut) {
  for (path& p : paths_) {
    p.other_steps.begin = static_cast<std::uint32_t>(path_steps_.size());
    for (std::uint32_t i = 1; i < p.links.size; ++i) {
      const std::string& step = links_[path_links_[p.links.begin + i]].step;
      if (!step.empty()) path_steps_ += step;
    }
    p.other_steps.size = static_cast<std::uint32_t>(path_steps_.size()) - p.other_steps.begin;
  }
  std::uint32_t count = 0;
  for (variable_column& c : columns_) c.end = std::exchange(count, count + c.count);
  values_.resize(count);
  first_steps_.clear();
  other_steps_.clear();
  const text_span* variable = cut.variables.data();
  for (const std::uint32_t number : cut.lines) {
    const path& p = paths_[number];
    first_steps_ += links_[path_links_[p.links.begin]].step;
    other_steps_.append(path_steps_, p.other_steps.begin, p.other_steps.size);
    const line_template& t = cut.templates[number];
    for (const std::uint32_t column : std::span(slot_columns_).subspan(t.first_slot, t.slots)) {
      if (column != no_column) values_[columns_[column].end++] = *variable;
      ++variable;
    }
  }
}

}  // namespace oklog::columns
