#include "oklog/segment/summaries.h"

#include <algorithm>
#include <deque>

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "oklog/segment/packing.h"
#include "segment/frames.h"

namespace oklog {
namespace {

constexpr std::size_t summary_head_bytes = 16;  // The frame prefix, tag and directory size.
constexpr std::size_t summary_pages_max = 4096;
// The limit on the uncompressed size of all pages. Writers stop at half of this limit.
constexpr std::size_t summary_bytes_max = std::size_t{16} * 1024 * 1024;
constexpr unsigned summary_kind_bits = 2;

error corrupt_summaries(const char* what) {
  return fail(errc::corruption, std::string("summaries: ") + what);
}

}  // namespace

void summary_frame::page::add(std::size_t block, const field_summary& field) {
  ASSERT(block >= next_block, "a block has each name once");
  put_varint(entries, block - std::exchange(next_block, block + 1));
  put_varint(entries, field.values.size() << summary_kind_bits | static_cast<unsigned>(field.kind));
  for (const auto& [value, lines] : field.values) {
    const auto [known, fresh] = numbers.try_emplace(value, numbers.size());
    if (fresh) put_text(values, value);
    put_varint(entries, known->second);
    put_varint(entries, lines);
  }
  if (field.kind != summary_kind::numbers) return;
  put_varint(entries, zigzag(field.bounds.lowest));
  put_varint(entries, zigzag(field.bounds.highest));
}

void summary_frame::add(std::size_t block, const block_summary& summary) {
  if (rules_ == 0) rules_ = summary.rules;
  if (summary.rules != rules_) return;
  every_name_.resize(block);
  every_name_.push_back(summary.every_name ? 1 : 0);
  for (const field_summary& field : summary.fields) {
    const bool has_page = pages_.size() < summary_pages_max || pages_.contains(field.name);
    if (!has_page || bytes_ > summary_bytes_max / 2) {
      every_name_.back() = 0;
      continue;
    }
    page& of_name = pages_[field.name];
    bytes_ -= of_name.bytes();
    of_name.add(block, field);
    bytes_ += of_name.bytes();
  }
}

std::string summary_frame::finish(store_footer& footer) const {
  footer.summaries = {};
  if (rules_ == 0) return {};
  std::string names = every_name_;
  names.resize(footer.blocks.size());
  std::string pages;
  for (const auto& [name, of_name] : pages_) {
    std::string table;
    put_text(table, of_name.values);
    table += of_name.entries;
    std::string packed;
    put_packed(packed, table);
    put_text(names, name);
    put_varint(names, packed.size());
    put_int(names, xxh3_64(packed));
    pages += packed;
  }
  std::string directory;
  put_packed(directory, names);
  const std::size_t bytes = summary_head_bytes + directory.size() + pages.size();
  footer.summaries = {rules_, static_cast<std::uint32_t>(bytes), footer.offset(),
                      xxh3_64(directory)};
  std::string frame;
  put_int(frame, about_magic);
  put_int(frame, static_cast<std::uint32_t>(bytes - frame_prefix_bytes));
  frame += summaries_tag;
  put_int(frame, static_cast<std::uint32_t>(directory.size()));
  return frame + directory + pages;
}

const summary_page::entry& summary_page::of(std::size_t block) const {
  static constexpr entry unknown;
  static constexpr entry lacking{.kind = summary_kind::listed};
  const auto at = std::ranges::lower_bound(entries_, block, {}, &entry::block);
  if (at != entries_.end() && at->block == block) return *at;
  return (*every_name_)[block] != 0 ? lacking : unknown;
}

result<> summary_page::read(std::string table) {
  table_ = std::move(table);
  bytes_reader in(table_);
  bytes_reader texts(take_text(in));
  while (texts.ok() && !texts.at_end()) values_.push_back(take_text(texts));
  entries_.reserve(std::min(every_name_->size(), in.left() / 2));
  shares_.reserve(in.left() / 2);  // Avoid reallocation, because entries point into `shares_`.
  for (std::size_t block = 0; in.ok() && !in.at_end(); ++block) {
    const std::uint64_t step = in.take_varint();
    const std::uint64_t head = in.take_varint();
    const std::uint64_t count = head >> summary_kind_bits;
    const auto kind = static_cast<summary_kind>(head % (1U << summary_kind_bits));
    if (step >= every_name_->size() - block || kind > summary_kind::numbers ||
        (kind == summary_kind::listed) != (count > 0)) {
      return corrupt_summaries("an entry is out of range");
    }
    block += step;
    entry e{static_cast<std::uint32_t>(block), kind};
    for (std::uint64_t i = 0; i < count; ++i) {
      const std::uint64_t value = in.take_varint();
      const std::uint64_t lines = in.take_varint();
      if (value >= values_.size() || lines == 0 || lines > block_bytes_max)
        return corrupt_summaries("a value is out of range");
      shares_.push_back({static_cast<std::uint32_t>(value), static_cast<std::uint32_t>(lines)});
      e.lines += lines;
    }
    e.shares = std::span(shares_).last(count);
    if (kind == summary_kind::numbers)
      e.bounds = {unzigzag(in.take_varint()), unzigzag(in.take_varint())};
    entries_.push_back(e);
  }
  if (!in.ok() || !texts.ok()) return corrupt_summaries("a page is truncated");
  return {};
}

block_summary loaded_summaries::of(std::size_t block) const {
  if (rules == 0) return {};
  block_summary summary{rules, every_name[block] != 0};
  const summary_kind implied = summary.every_name ? summary_kind::listed : summary_kind::unknown;
  for (const auto& [name, page] : pages) {
    const summary_page::entry& entry = page->of(block);
    if (entry.kind == implied && entry.shares.empty()) continue;
    summary.fields.push_back({name, entry.kind, {}, entry.bounds});
    for (const summary_page::share& share : entry.shares) {
      summary.fields.back().values.emplace_back(page->values()[share.value], share.lines);
    }
  }
  return summary;
}

struct file_summaries::place {
  std::string_view name;
  std::uint64_t at = 0;  // The page's offset in the frame.
  std::uint64_t bytes = 0;
  std::uint64_t hash = 0;
  remembered<summary_page> page;
};

struct file_summaries::directory {
  std::string table;
  summary_page of_other_names;
  std::deque<place> places;  // Sorted by name.
};

file_summaries::file_summaries(std::shared_ptr<data_file> file, const store_footer& footer)
    : file_(std::move(file)), index_(footer.summaries), blocks_(footer.blocks.size()) {
  records_.reserve(blocks_);
  for (const auto& block : footer.blocks) records_.push_back(block.header.records);
}

template <class T>
result<T> file_summaries::noted(result<T> outcome) const {
  if (!outcome) file_->doubt(outcome.error().what);
  return outcome;
}

result<std::string> file_summaries::read(std::uint64_t at, std::uint64_t bytes) const {
  if (bytes > summary_bytes_max || at + bytes > index_.bytes)
    return corrupt_summaries("a section lies outside the frame");
  std::string out(bytes, '\0');
  TRY_LET(const std::size_t got, file_->file->read_at(index_.offset + at, out.data(), bytes));
  if (got != bytes) return corrupt_summaries("truncated");
  return out;
}

result<std::shared_ptr<const file_summaries::directory>> file_summaries::read_directory() const {
  TRY_LET(const std::string size, read(summary_head_bytes - 4, 4));
  TRY_LET(const std::string packed, read(summary_head_bytes, get_int<std::uint32_t>(size.data())));
  if (xxh3_64(packed) != index_.hash)
    return corrupt_summaries("checksum mismatch in the directory");
  auto names = std::make_shared<directory>();
  TRY_LET(names->table, unpack(packed, summary_bytes_max));
  bytes_reader in(names->table);
  names->of_other_names.every_name_ = std::make_shared<const std::string>(in.take(blocks_));
  std::uint64_t at = summary_head_bytes + packed.size();
  while (in.ok() && !in.at_end() && names->places.size() < summary_pages_max) {
    const std::string_view name = take_text(in);
    if (!names->places.empty() && name <= names->places.back().name)
      return corrupt_summaries("the names are out of order");
    place& next = names->places.emplace_back();
    next.name = name;
    next.bytes = std::min<std::uint64_t>(in.take_varint(), index_.bytes);
    next.hash = in.take_int<std::uint64_t>();
    next.at = std::exchange(at, at + next.bytes);
  }
  if (!in.ok() || !in.at_end() || at != index_.bytes)
    return corrupt_summaries("the total size of the pages does not match the frame");
  return std::shared_ptr<const directory>(std::move(names));
}

result<summary_page_ptr> file_summaries::read_page(const directory& names,
                                                   const place& where) const {
  TRY_LET(const std::string packed, read(where.at, where.bytes));
  if (xxh3_64(packed) != where.hash) return corrupt_summaries("checksum mismatch in a page");
  TRY_LET(std::string table, unpack(packed, summary_bytes_max));
  auto page = std::make_shared<summary_page>(names.of_other_names);
  TRY(page->read(std::move(table)));
  return summary_page_ptr(std::move(page));
}

result<summary_page_ptr> file_summaries::find(std::string_view name) const {
  constexpr std::size_t memory_for_each_byte = 8;
  const auto any = [](const auto&) { return true; };
  const auto kept = [this](auto loaded, auto table) {
    if (loaded && file_->indexes)
      file_->indexes->keep(*loaded, (**loaded.*table).size() * memory_for_each_byte, file_);
    return noted(std::move(loaded));
  };
  const auto load_names = [&] { return kept(read_directory(), &directory::table); };
  TRY_LET(const auto names, directory_.get(any, load_names));
  const auto at = std::ranges::lower_bound(names->places, name, {}, &place::name);
  if (at == names->places.end() || at->name != name)
    return summary_page_ptr(names, &names->of_other_names);
  return at->page.get(any, [&] { return kept(read_page(*names, *at), &summary_page::table_); });
}

result<summary_page_ptr> file_summaries::find_stated_levels() const {
  const auto load = [this]() -> result<summary_page_ptr> {
    auto page = std::make_shared<summary_page>();
    TRY_LET(page->original_, find("level"));
    TRY_LET(const summary_page_ptr statuses, find("status"));
    page->every_name_ = page->original_->every_name_;
    page->values_ = page->original_->values_;
    page->entries_.reserve(blocks_);
    for (std::uint32_t block = 0; block < blocks_; ++block) {
      const summary_page::entry& entry = page->original_->of(block);
      const summary_page::entry& status = statuses->of(block);
      const bool lacks_status = status.kind == summary_kind::listed && status.shares.empty();
      const bool is_valid =
          entry.kind == summary_kind::listed && entry.lines >= records_[block] && lacks_status;
      page->entries_.push_back(is_valid ? entry : summary_page::entry());
      page->entries_.back().block = block;
    }
    summary_page_ptr finished = std::move(page);
    const std::size_t bytes = blocks_ * sizeof(summary_page::entry);
    if (file_->indexes) file_->indexes->keep(finished, bytes, file_);
    return finished;
  };
  return stated_levels_.get([](const auto&) { return true; }, load);
}

result<loaded_summaries> file_summaries::load() const {
  TRY_LET(const auto names, noted(read_directory()));
  loaded_summaries all{index_.rules, *names->of_other_names.every_name_, {}};
  std::size_t bytes = 0;
  for (const place& where : names->places) {
    TRY_LET(summary_page_ptr page, noted(read_page(*names, where)));
    bytes += page->table_.size();
    if (bytes > summary_bytes_max) return noted<loaded_summaries>(corrupt_summaries("too large"));
    all.pages.emplace_back(where.name, std::move(page));
  }
  return all;
}

result<loaded_summaries> load_summaries(const store_segment& segment) {
  if (segment.footer.summaries.bytes == 0) return loaded_summaries();
  return file_summaries(segment.file, segment.footer).load();
}

}  // namespace oklog
