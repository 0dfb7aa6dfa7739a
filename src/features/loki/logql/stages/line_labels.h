// The labels of one line on its way through the stages: those of its stream, and on top of them
// metadata and what stages set or remove. Names and values are borrowed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "features/loki/logql/stages/needed_labels.h"
#include "features/loki/logql/stages/pipeline.h"
#include "oklog/query/field_texts.h"

namespace oklog::logql {

class line_labels {
 public:
  // `read_level` gives the current line's detected_level. It is called only if that is looked at.
  line_labels(const needed_labels& needed, std::function<std::string_view()> read_level)
      : needed_(needed), read_level_(std::move(read_level)) {}

  // Begins the next line. Both outlive it. A field with one of the `added` names replaces the
  // stream's label, besides getting extracted_suffix.
  void reset(const label_list& stream, std::span<const std::string_view> added = {});
  // Memory that lasts until then.
  field_texts& texts() { return texts_; }

  // The name gets extracted_suffix if the stream has it.
  void add_metadata(std::string_view name, std::string_view value);
  // These add metadata if it is needed, and the line has no label of that name.
  void add_derived(std::string_view name, std::string_view value);
  void add_level();

  const needed_labels& needed() const { return needed_; }
  // Whether parsers have nothing left to find. A label of the stream never counts as found, so a
  // query that groups by one sees all faults of a line, as in Loki.
  bool complete() const { return !needed_.all() && found_ == needed_.size(); }
  // The name with extracted_suffix if the stream or the metadata has it.
  std::string_view parsed_name(std::string_view name);
  // What a parser has found. value() is called only if the label is needed and no parser has found
  // it before. The name is copied.
  template <class Fn>
  bool add_parsed(std::string_view name, Fn&& value) {
    if (name.empty() || !needed_.has(name)) return false;
    entry* const e = entry_for_parsed(name);
    if (e == nullptr) return false;
    put(*e, value(), label_type::parsed);
    if (e->name.size() != name.size()) replace_added(name, e->value, label_type::parsed);
    return true;
  }
  // What a parser was told to find. It overwrites what others have found.
  void set_parsed(std::string_view name, std::string_view value);

  // Overwrites any label.
  void set(std::string_view name, std::string_view value);
  void remove(std::string_view name);
  std::optional<line_label> find(std::string_view name);
  std::string_view value_of(std::string_view name);  // empty if it is missing
  // Appends all, in no order.
  void list(std::vector<line_label>& out);
  // Removes the labels that are not errors and for which keeps(name) is false.
  void keep_if(const std::function<bool(std::string_view name)>& keeps);

  void set_error(std::string_view kind, std::string_view details);
  void set_parser_error(std::string_view kind, std::string_view details);
  bool has_error() const { return !error_.empty(); }
  bool had_parser_error() const { return had_parser_error_; }

 private:
  struct entry : line_label {
    bool removed = false;  // it still hides the stream's label, and stops later parsers
    bool unread = false;   // detected_level, until it is looked at
  };

  const label* find_in_stream(std::string_view name) const;
  entry* find_entry(std::string_view name);
  bool is_taken(std::string_view name, const entry* e) const;
  entry& append(std::string_view name);  // it is removed, and has the type `stream`
  entry& entry_for(std::string_view name);
  entry* entry_for_parsed(std::string_view name);  // null if a parser has found it before
  std::uint32_t& slot_of(std::string_view name);
  void put(entry& e, std::string_view value, label_type type);
  void replace_added(std::string_view name, std::string_view value, label_type type);
  const line_label& read(entry& e);

  const needed_labels& needed_;
  std::function<std::string_view()> read_level_;
  const label_list* stream_ = nullptr;
  std::span<const std::string_view> added_;
  std::vector<entry> entries_;
  std::vector<std::uint32_t> slots_;  // a hash table of many entries: index + 1; 0 if free
  std::size_t found_ = 0;             // of the needed names
  std::string_view error_;
  std::string_view error_details_;
  bool had_parser_error_ = false;
  field_texts texts_;
};

}  // namespace oklog::logql
