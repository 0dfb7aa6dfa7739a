#include "oklog/document/document.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "oklog/base/bytes.h"
#include "oklog/base/invariant.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"

namespace oklog::document {

namespace {

constexpr std::size_t name_bytes_max = 64;
constexpr std::size_t author_bytes_max = 256;
constexpr std::size_t edition_overhead = 256;  // Approximate size, excluding text and author.

struct quota {
  std::size_t documents;
  std::size_t names;
  std::size_t bytes;
  std::size_t past_bytes;
};
constexpr quota general_quota{documents_max, names_max, bytes_max, past_bytes_max};
constexpr quota saved_quota{saved_documents_max, saved_names_max, saved_bytes_max,
                            saved_past_bytes_max};

const quota& quota_of(const title& t) {
  return is_saved_kind(t.kind) ? saved_quota : general_quota;
}

std::size_t bytes_of(const edition& e) {
  return edition_overhead + e.author.size() + e.text.size();
}

void put_version(std::string& out, const version& v) {
  put_int(out, v.number);
  put_int(out, v.id.hi);
  put_int(out, v.id.lo);
}

// Returns an unambiguous encoding of the edition, for use in hashing.
std::string whole(const title& t, const edition& e) {
  std::string out;
  out.reserve(bytes_of(e));
  put_text(out, t.kind);
  put_text(out, t.name);
  put_version(out, e.at);
  put_version(out, e.before);
  put_int(out, e.born.hi);
  put_int(out, e.born.lo);
  put_int(out, e.written_ms);
  put_int(out, e.deleted ? std::uint8_t{1} : std::uint8_t{0});
  put_text(out, e.author);
  put_text(out, e.text);
  return out;
}

// Merges two histories. If corruption has given two different editions the same version, every node
// keeps the edition that compares greater.
std::vector<edition> united(const std::vector<edition>& a, const std::vector<edition>& b) {
  std::vector<edition> all = a;
  all.insert(all.end(), b.begin(), b.end());
  std::sort(all.begin(), all.end(), std::greater<>());
  const auto same = [](const edition& x, const edition& y) { return x.at == y.at; };
  all.erase(std::unique(all.begin(), all.end(), same), all.end());
  return all;
}

bool is_valid_history(const std::vector<edition>& editions) {
  return !editions.empty() && editions.size() <= versions_kept &&
         std::ranges::adjacent_find(editions, std::less_equal<>(), &edition::at) == editions.end();
}

// Returns true if no document in `merged` is older than its history in `input`.
template <class Histories>
bool has_newest_versions(const document_set& merged, const Histories& input) {
  return std::ranges::all_of(input, [&merged](const auto& one) {
    const edition* const newest = merged.newest(one.first);
    return newest != nullptr && (one.second.empty() || newest->at >= one.second.front().at);
  });
}

error moved_on(const edition* now, const version& wanted) {
  if (now == nullptr) return fail(errc::conflict, "the document no longer exists");
  if (wanted == version{}) return fail(errc::conflict, "a document with this name already exists");
  return fail(errc::conflict, "somebody else has changed it in the meantime");
}

}  // namespace

std::string format(const version& v) {
  return std::to_string(v.number) + "." + format(v.id);
}

result<version> parse_version(std::string_view text) {
  const error none =
      fail(errc::invalid, "a version must consist of a number, a dot and a 26-character ID");
  const std::size_t dot = text.find('.');
  if (dot == text.npos) return none;
  const auto number = parse_number<std::uint64_t>(text.substr(0, dot));
  const auto id = parse_ulid(text.substr(dot + 1));
  if (!number || *number > version_number_max || !id) return none;
  return version{*number, *id};
}

bool valid_name(std::string_view name) {
  if (name.empty() || name.size() > name_bytes_max || !is_alphanumeric(name.front())) return false;
  return std::all_of(name.begin(), name.end(),
                     [](char c) { return is_alphanumeric(c) || c == '_' || c == '.' || c == '-'; });
}

std::size_t slice_of(const title& t) {
  return xxh3_64(t.kind + "/" + t.name) % slices;
}

hash128 digest_of(const slice_digests& all) {
  std::string bytes;
  for (const hash128& h : all) {
    put_int(bytes, h.hi);
    put_int(bytes, h.lo);
  }
  return xxh3_128(bytes);
}

const edition* document_set::newest(const title& of) const {
  const auto at = documents_.find(of);
  return at == documents_.end() ? nullptr : &at->second.front();
}

const edition* document_set::find(const title& of) const {
  const edition* const e = newest(of);
  return e == nullptr || e->deleted ? nullptr : e;
}

std::map<std::string, const edition*> document_set::all_newest(std::string_view kind) const {
  std::map<std::string, const edition*> found;
  for (auto at = documents_.lower_bound({std::string(kind), ""});
       at != documents_.end() && at->first.kind == kind; ++at) {
    found.emplace(at->first.name, &at->second.front());
  }
  return found;
}

std::map<std::string, const edition*> document_set::all(std::string_view kind) const {
  std::map<std::string, const edition*> found = all_newest(kind);
  std::erase_if(found, [](const auto& one) { return one.second->deleted; });
  return found;
}

std::vector<edition> document_set::history(const title& of) const {
  const auto at = documents_.find(of);
  return at == documents_.end() ? std::vector<edition>() : at->second;
}

result<> document_set::has_room(const title& of, const edition& next) const {
  const quota& most = quota_of(of);
  std::size_t names = 0;
  std::size_t in_force = 0;
  std::size_t bytes = bytes_of(next);
  for (const auto& [t, editions] : documents_) {
    if (&quota_of(t) != &most) continue;
    ++names;
    if (t == of || editions.front().deleted) continue;
    ++in_force;
    bytes += bytes_of(editions.front());
  }
  if (in_force >= most.documents) {
    return fail(errc::no_space, "the cluster has reached its limit of " + std::to_string(in_force) +
                                    " documents. Delete one first");
  }
  if (!documents_.contains(of) && names >= most.names) {
    return fail(errc::no_space,
                "the limit on document names, which includes deleted documents, has been reached. "
                "Reuse the name of a deleted document");
  }
  if (bytes > most.bytes) {
    return fail(errc::no_space, "the total size of all documents is limited to " +
                                    std::to_string(most.bytes >> 20) + " MiB. Delete one first");
  }
  return {};
}

bool document_set::past_is_full() const {
  std::size_t all = 0;
  std::size_t saved = 0;
  for (const auto& [t, editions] : documents_) {
    for (std::size_t i = 1; i < editions.size(); ++i) {
      all += bytes_of(editions[i]);
      if (is_saved_kind(t.kind)) saved += bytes_of(editions[i]);
    }
  }
  return all >= past_bytes_max || saved >= saved_past_bytes_max;
}

result<edition> document_set::write(const title& of, edition next, const ulid& fresh,
                                    bool keeps_state) {
  if (!valid_name(of.kind) || !valid_name(of.name)) {
    return fail(
        errc::invalid,
        "a name must have at most 64 letters, digits and . _ - and begin with a letter or digit");
  }
  if (next.text.size() > text_bytes_max) {
    return fail(errc::invalid,
                "the document is larger than " + std::to_string(text_bytes_max >> 10) + " KiB");
  }
  if (!valid_utf8(next.text)) return fail(errc::invalid, "the document is not valid UTF-8");
  next.author = with_replacements(next.author.substr(0, author_bytes_max));
  const edition* const last = newest(of);
  const edition* const now = find(of);
  if (next.deleted && now == nullptr) return fail(errc::not_found, "there is no such document");
  if (next.before != (now == nullptr ? version{} : now->at)) return moved_on(now, next.before);
  if (next.deleted) {
    next.text.clear();
  } else {
    TRY(has_room(of, next));
  }
  if (last != nullptr) next.before = last->at;
  next.born = now != nullptr && keeps_state ? now->born : fresh;
  next.at = {next.before.number + 1, fresh};
  INVARIANT(last == nullptr || next.at > last->at, "a write creates a document's newest version");
  std::vector<edition>& editions = documents_[of];
  editions.insert(editions.begin(), next);
  forget_past();
  INVARIANT(is_valid_history(editions) && editions.front() == next, "a write takes effect");
  return next;
}

bool document_set::merge(const document_set& other) {
  std::map<title, std::vector<edition>> before;  // The old state of documents that may change.
  for (const auto& [t, theirs] : other.documents_) {
    std::vector<edition>& ours = documents_[t];
    if (ours == theirs) continue;
    std::vector<edition> both = united(ours, theirs);
    before.emplace(t, std::exchange(ours, std::move(both)));
  }
  if (before.empty()) return false;
  forget_past();
  INVARIANT(
      std::ranges::all_of(documents_, [](const auto& one) { return is_valid_history(one.second); }),
      "a merge keeps each document's versions in order");
  INVARIANT(has_newest_versions(*this, before) && has_newest_versions(*this, other.documents_),
            "a merge keeps the newest version that either side had");
  return std::any_of(before.begin(), before.end(),
                     [this](const auto& was) { return documents_.at(was.first) != was.second; });
}

// Drops superseded versions, oldest first. Whether a version is kept depends only on newer
// versions, so all nodes keep the same versions regardless of the order of arrival.
void document_set::forget_past() {
  struct past {
    ulid id;
    const title* of;
    std::size_t bytes;
  };
  std::vector<past> all;
  for (const auto& [t, editions] : documents_) {
    for (std::size_t i = 1; i < editions.size(); ++i) {
      all.push_back({editions[i].at.id, &t, bytes_of(editions[i])});
    }
  }
  std::sort(all.begin(), all.end(), [](const past& a, const past& b) {
    return std::tie(b.id, *b.of) < std::tie(a.id, *a.of);
  });
  std::map<const title*, std::size_t> kept;
  std::set<std::pair<const title*, ulid>> gone;
  std::map<const quota*, std::size_t> used;
  for (const past& p : all) {
    const quota& most = quota_of(*p.of);
    std::size_t& bytes = used[&most];
    if (bytes >= most.past_bytes || kept[p.of] + 1 >= versions_kept) {
      gone.emplace(p.of, p.id);
    } else {
      ++kept[p.of];
      bytes += p.bytes;
    }
  }
  if (gone.empty()) return;
  for (auto& [t, editions] : documents_) {
    const auto is_gone = [&gone, of = &t](const edition& e) {
      return gone.contains({of, e.at.id});
    };
    editions.erase(std::remove_if(editions.begin() + 1, editions.end(), is_gone), editions.end());
  }
}

slice_digests document_set::digests() const {
  std::vector<hash128_stream> streams(slices);
  for (const auto& [t, editions] : documents_) {
    hash128_stream& h = streams[slice_of(t)];
    for (const edition& e : editions) h.update(whole(t, e));
  }
  slice_digests all;
  std::transform(streams.begin(), streams.end(), all.begin(),
                 [](const hash128_stream& h) { return h.digest(); });
  return all;
}

document_set document_set::only(const slice_set& which) const {
  document_set some;
  for (const auto& [t, editions] : documents_) {
    if (which[slice_of(t)]) some.documents_.emplace(t, editions);
  }
  return some;
}

slice_set document_set::first_of(const slice_set& which, std::size_t bytes) const {
  std::array<std::size_t, slices> sizes{};
  for (const auto& [t, editions] : documents_) {
    for (const edition& e : editions) sizes[slice_of(t)] += bytes_of(e);
  }
  slice_set first;
  std::size_t taken = 0;
  for (std::size_t i = 0; i < slices; ++i) {
    if (!which[i] || (taken > 0 && taken + sizes[i] > bytes)) continue;
    first.set(i);
    taken += sizes[i];
  }
  return first;
}

std::vector<version> overruled(const std::vector<edition>& history) {
  std::vector<version> lost;
  version line = history.empty() ? version{} : history.front().at;
  for (const edition& e : history) {
    if (e.at == line) {
      line = e.before;
    } else if (e.at > line) {
      lost.push_back(e.at);
    }
  }
  return lost;
}

namespace {

constexpr std::uint64_t format_number = 1;
// The format number of a restored cluster on hold (rule K42). Older releases would ignore the hold
// and run alerts and outputs, but they reject this number, so they get no documents until it ends.
constexpr std::uint64_t format_number_on_hold = 2;
constexpr std::size_t depth_max = 32;

// Validates JSON without building a document.
class object_check final : public json::json_sax_t {
 public:
  explicit object_check(std::string_view text) : text_(text) {}
  std::string wrong;  // The error message, or empty if there is no error.

  bool null() override { return value(); }
  bool boolean(bool) override { return value(); }
  bool number_integer(number_integer_t) override { return value(); }
  bool number_unsigned(number_unsigned_t) override { return value(); }
  bool number_float(number_float_t, const string_t&) override { return value(); }
  bool string(string_t&) override { return value(); }
  bool binary(binary_t&) override { return value(); }
  bool start_object(std::size_t) override { return begin(); }
  bool end_object() override { return end(); }
  bool start_array(std::size_t) override { return !names_.empty() ? begin() : value(); }
  bool end_array() override { return end(); }
  bool key(string_t& name) override {
    return names_.back().insert(name).second || no("an object contains the same key twice");
  }
  bool parse_error(std::size_t at, const std::string&, const json::exception& e) override {
    return no(place(at) + reason(e.what()));
  }

 private:
  bool no(std::string why) {
    wrong = std::move(why);
    return false;
  }
  bool value() { return !names_.empty() || no("the document is not a JSON object"); }
  bool begin() {
    names_.emplace_back();
    return names_.size() <= depth_max || no("the document is nested too deeply");
  }
  bool end() {
    names_.pop_back();
    return true;
  }
  std::string place(std::size_t at) const {
    const std::string_view before = text_.substr(0, at > 0 ? at - 1 : 0);
    const auto line = 1 + std::count(before.begin(), before.end(), '\n');
    const std::size_t begin = before.rfind('\n') + 1;  // npos + 1 is 0
    return "line " + std::to_string(line) + ", column " +
           std::to_string(before.size() - begin + 1) + ": ";
  }
  // Returns the JSON library's message without the position and the quoted input.
  static std::string reason(std::string_view what) {
    const std::size_t place = what.find("column ");
    const std::size_t colon = place == what.npos ? what.npos : what.find(": ", place);
    if (colon == what.npos) return "the document is not valid JSON";
    what.remove_prefix(colon + 2);
    return std::string(what.substr(0, what.find("; last read")));
  }

  std::string_view text_;
  std::vector<std::set<std::string>> names_;  // The keys seen in each open object or array.
};

struct version_codec {
  static ordered_json write(const version& v) { return format(v); }
  static bool read(const json& from, version& to) {
    const auto v = parse_version(from.is_string() ? from.get<std::string>() : "");
    if (v) to = *v;
    return v.has_value();
  }
};

constexpr json_struct edition_json([](auto& f, auto& e) {
  f("at", e.at, version_codec{});
  f("author", e.author);
  f.optional("before", e.before, version_codec{});
  f("born", e.born);
  f.optional("deleted", e.deleted);
  if (!e.deleted) f("text", e.text);
  f("written_ms", e.written_ms);
});

std::optional<edition> read_edition(const json& j) {
  edition e;
  if (!edition_json.read(j, e) || e.at.number == 0) return std::nullopt;
  if (e.deleted && j.contains("text")) return std::nullopt;
  if (e.author.size() > text_bytes_max || e.text.size() > text_bytes_max) return std::nullopt;
  return e;
}

}  // namespace

result<> check_object(std::string_view text) {
  object_check check(text);
  if (json::sax_parse(text, &check)) return {};
  return fail(errc::invalid, check.wrong);
}

bool is_paused(std::string_view text) {
  return flag_in(parse_json(text), "paused");
}

std::string document_set::to_json() const {
  ordered_json all = ordered_json::array();
  for (const auto& [t, editions] : documents_) {
    ordered_json versions = ordered_json::array();
    for (const edition& e : editions) versions.push_back(edition_json.write(e));
    all.push_back({{"kind", t.kind}, {"name", t.name}, {"versions", std::move(versions)}});
  }
  const bool on_hold = std::ranges::any_of(
      this->all("hold"), [](const auto& named) { return is_paused(named.second->text); });
  const ordered_json whole{{"documents", std::move(all)},
                           {"format", on_hold ? format_number_on_hold : format_number}};
  return json_text(whole) + "\n";
}

result<document_set> document_set::parse(std::string_view text) {
  const error damaged = fail(errc::corruption, "the documents are damaged or in an unknown format");
  const json whole = parse_json(text);
  if (!member_in(whole, "format").is_number_unsigned()) return damaged;
  if (count_in(whole, "format") > format_number_on_hold) {
    return fail(errc::invalid, "the documents were written by a newer version of oklog");
  }
  const json& all = member_in(whole, "documents");
  if (!all.is_array()) return damaged;
  document_set read;
  for (const json& one : all) {
    const title t{text_in(one, "kind"), text_in(one, "name")};
    const json& versions = list_in(one, "versions");
    if (!valid_name(t.kind) || !valid_name(t.name) || read.documents_.contains(t)) return damaged;
    if (versions.empty()) return damaged;
    std::vector<edition>& editions = read.documents_[t];
    for (const json& v : versions) {
      auto e = read_edition(v);
      if (!e || (!editions.empty() && e->at >= editions.back().at)) return damaged;
      editions.push_back(std::move(*e));
    }
  }
  return read;
}

}  // namespace oklog::document
