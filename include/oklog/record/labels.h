// Labels are name-value pairs, such as host=web1, that apply to all records of a stream. They
// describe where a record came from, but they are not part of the record's identity.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

inline constexpr std::size_t labels_max = 32;
inline constexpr std::size_t label_name_bytes_max = 64;
inline constexpr std::size_t label_value_bytes_max = 1024;
inline constexpr std::size_t labels_bytes_max = 4096;  // Total of all names and values.

inline constexpr std::size_t cut_names_max = 8;  // See label_set::cut_names().

inline constexpr std::string_view host_label = "host";      // The name of the machine.
inline constexpr std::string_view source_label = "source";  // A file, unit or queue on the host.
// Holds the sender's name from the access file. Only ingesters that have an access file set it.
inline constexpr std::string_view sender_label = "sender";

struct label {
  std::string name;
  std::string value;  // Any UTF-8 text.
  friend auto operator<=>(const label&, const label&) = default;
};

// Returns true if `name` matches [A-Za-z_][A-Za-z0-9_.-]* and fits in `label_name_bytes_max`.
bool valid_label_name(std::string_view name);

// Counts the labels that were truncated or dropped, for use in metrics and messages.
struct label_cuts {
  std::uint32_t values_cut = 0;  // Truncated to `label_value_bytes_max` at a character boundary.
  std::uint32_t dropped = 0;     // Dropped because of another limit or an invalid name.
  bool any() const { return values_cut + dropped > 0; }
};

// A set of labels within the limits above. It is immutable, so all users of a stream can share it.
class label_set {
 public:
  label_set() = default;
  // If a name occurs twice, the last value wins. Empty values are omitted, and invalid UTF-8
  // becomes U+FFFD. If labels must be dropped, `host`, `source` and `sender` are dropped last.
  explicit label_set(std::vector<label> from, label_cuts* cuts = nullptr);
  // Constructs a set that is derived from an earlier set and inherits that set's cut_names().
  label_set(std::vector<label> from, const std::vector<std::string>& cut_earlier);

  const std::vector<label>& all() const { return labels_; }  // Sorted by name, without duplicates.
  bool empty() const { return labels_.empty(); }
  // Returns the label's value, or nullptr if the set has no label with this name.
  const std::string* find(std::string_view name) const;
  // Returns this set without the origin that a node added to a push (see pushed_labels.h).
  const label_set& as_sent() const { return as_sent_ ? *as_sent_ : *this; }
  // Returns the names of the first few labels that were dropped or truncated because of a limit.
  // The names are used only for warnings, so they are neither stored nor compared.
  const std::vector<std::string>& cut_names() const { return cut_names_; }

  friend auto operator<=>(const label_set& a, const label_set& b) {
    return a.labels_ <=> b.labels_;
  }
  friend bool operator==(const label_set& a, const label_set& b) { return a.labels_ == b.labels_; }

 private:
  std::vector<label> labels_;
  std::vector<std::string> cut_names_;
  std::shared_ptr<const label_set> as_sent_;  // Null unless the set has an added origin.
};

using labels_ptr = std::shared_ptr<const label_set>;

}  // namespace oklog
