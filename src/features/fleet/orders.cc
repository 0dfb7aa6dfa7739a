#include "features/fleet/orders.h"

#include <algorithm>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "features/fleet/input_document.h"
#include "features/fleet/object_reader.h"
#include "oklog/base/hash.h"

namespace oklog::fleet {
namespace {

// One version of an input. `text` is unset if a newer oklog wrote it in an unknown format.
struct read_version {
  document::version at;
  bool deleted = false;
  std::optional<input_document> text;
};

// An input's newest version, followed by earlier ones that agents outside the rollout still run.
struct read_input {
  std::vector<read_version> versions;
  // True if `versions` goes back to the input's first version. Otherwise, the earlier versions are
  // unused or no longer stored.
  bool from_the_first = false;
};

struct read_agent {
  document::version at;
  agent_document changed;
};

read_version read_edition(const document::edition& e) {
  read_version v{e.at, e.deleted, std::nullopt};
  if (e.deleted) return v;
  if (auto d = parse_input_document(e.text)) v.text = std::move(*d);
  return v;
}

bool is_for_all(const read_version& v) {
  return v.deleted || !v.text || v.text->percent == 100;
}

// Reads the history by following the `before` links, which skips versions that lost a conflict.
read_input read_back(const document::document_set& all, const std::string& name,
                     const document::edition& newest) {
  read_input in;
  in.versions.push_back(read_edition(newest));
  if (is_for_all(in.versions.back())) return in;
  document::version wanted = newest.before;
  for (const document::edition& e : all.history({std::string(input_kind), name})) {
    if (e.at != wanted) continue;
    in.versions.push_back(read_edition(e));
    if (is_for_all(in.versions.back())) return in;
    wanted = e.before;
  }
  in.from_the_first = wanted == document::version{};
  return in;
}

// Returns the version for this agent: null if it is no longer stored, or a deletion if none fits.
const read_version* version_for(const read_input& in, std::string_view id,
                                const std::string& name) {
  static const read_version nothing{{}, true, std::nullopt};
  for (const read_version& v : in.versions) {
    if (v.deleted) return &v;
    if (!v.text) return nullptr;
    if (in_share(id, name, v.text->percent)) return &v;
  }
  return in.from_the_first ? &nothing : nullptr;
}

order order_for(const read_input& in, const std::string& name, const agent_facts& agent) {
  const read_version& newest = in.versions.front();
  order o;
  o.name = name;
  o.decided_by = newest.at;
  const read_version* const mine = version_for(in, agent.id, name);
  if ((mine != nullptr && (mine->deleted || !meant_for(*mine->text, agent))) ||
      selects(newest.text->except, agent)) {
    o.state = wanted::gone;
    return o;
  }
  if (mine != nullptr) {
    o.version = mine->at;
    o.input = mine->text->input;
  }
  o.state = paused_for(*newest.text, agent) ? wanted::paused : wanted::running;
  for (const reset_command& r : newest.text->resets) {
    if (r.on.empty() || selects(r.on, agent)) o.resets.push_back(r.id);
  }
  return o;
}

bool only_kept_by_the_agent(const order& o) {
  return o.state != wanted::gone && o.version == document::version{};
}

// REQUIRES: both orders are for the same input.
order merged_order(const order& known, const order& said) {
  if (said.decided_by < known.decided_by) return known;
  if (!only_kept_by_the_agent(said)) return said;
  if (known.state == wanted::gone) return known;  // The input's settings are no longer stored.
  order both = said;
  both.version = known.version;
  both.input = known.input;
  return both;
}

void forget_gone(std::vector<order>& inputs) {
  std::vector<document::version> gone;
  for (const order& o : inputs) {
    if (o.state == wanted::gone) gone.push_back(o.decided_by);
  }
  if (gone.size() <= gone_kept) return;
  const auto by_time = [](const document::version& a, const document::version& b) {
    return a.id > b.id;
  };
  std::nth_element(gone.begin(), gone.begin() + (gone_kept - 1), gone.end(), by_time);
  const ulid oldest = gone[gone_kept - 1].id;
  std::erase_if(inputs, [&oldest](const order& o) {
    return o.state == wanted::gone && o.decided_by.id < oldest;
  });
}

std::optional<wanted> parse_wanted(std::string_view word) {
  const auto* const at = std::find(wanted_words.begin(), wanted_words.end(), word);
  if (at == wanted_words.end()) return std::nullopt;
  return static_cast<wanted>(at - wanted_words.begin());
}

ordered_json order_json(const order& o) {
  ordered_json j{{"name", o.name}, {"decided_by", format(o.decided_by)}};
  if (o.version != document::version{}) j["version"] = format(o.version);
  j["state"] = wanted_words.at(static_cast<std::size_t>(o.state));
  if (!o.input.empty()) j["input"] = parse_ordered_json(o.input);
  for (const ulid& id : o.resets) j["resets"].push_back(format(id));
  return j;
}

// Returns version number 0 if the field is missing.
document::version read_version_of(object_reader& from, const char* name) {
  const std::string text = from.text(name, 64);
  if (text.empty()) return {};
  const auto v = document::parse_version(text);
  if (v && v->number > 0) return *v;
  from.refuse(name, "expected a version");
  return {};
}

std::vector<ulid> read_ids(object_reader& from, const char* name) {
  std::vector<ulid> ids;
  for (const std::string& text : from.words(name)) {
    const auto id = parse_ulid(text);
    if (!id || (!ids.empty() && *id <= ids.back())) {
      from.refuse(name, "expected IDs in ascending order");
      return {};
    }
    ids.push_back(*id);
  }
  return ids;
}

order read_order(object_reader& from) {
  order o;
  o.name = from.text("name", 256);
  if (!document::valid_name(o.name)) from.refuse("name", "expected the name of an input");
  o.decided_by = read_version_of(from, "decided_by");
  if (o.decided_by == document::version{}) from.refuse("decided_by", "this key is required");
  o.version = read_version_of(from, "version");
  const auto state = parse_wanted(from.text("state", 64));
  if (!state) from.refuse("state", "expected running, paused or gone");
  o.state = state.value_or(wanted::running);
  if (const ordered_json* const input = from.find("input")) {
    if (!input->is_object()) from.refuse("input", "expected an object");
    o.input = json_text(*input);
  }
  const bool has_text = o.state != wanted::gone && o.version != document::version{};
  if (has_text == o.input.empty())
    from.refuse("input", "the value does not match the state and version");
  o.resets = read_ids(from, "resets");
  return o;
}

}  // namespace

struct order_maker::state {
  std::map<std::string, read_input> inputs;  // Includes deleted inputs.
  std::unordered_map<std::string, read_agent> agents;
};

order_maker::order_maker(const document::document_set& all) : state_(std::make_unique<state>()) {
  for (const auto& [name, newest] : all.all_newest(input_kind)) {
    state_->inputs.emplace(name, read_back(all, name, *newest));
  }
  for (const auto& [id, newest] : all.all_newest(agent_kind)) {
    read_agent agent{newest->at, {}};
    if (!newest->deleted) {
      auto d = parse_agent_document(newest->text);
      if (!d) continue;
      agent.changed = std::move(*d);
    }
    state_->agents.emplace(id, std::move(agent));
  }
}

order_maker::~order_maker() = default;
order_maker::order_maker(order_maker&&) noexcept = default;
order_maker& order_maker::operator=(order_maker&&) noexcept = default;

orders order_maker::make(std::string_view id, std::string_view host,
                         std::vector<std::string> own_tags,
                         const std::vector<std::string>& has) const {
  orders all;
  const auto about = state_->agents.find(std::string(id));
  if (about != state_->agents.end()) all.tagged_by = about->second.at;
  all.tags =
      tags_in_force(std::move(own_tags),
                    about == state_->agents.end() ? agent_document{} : about->second.changed);
  const agent_facts agent{std::string(id), std::string(host), all.tags};
  const std::set<std::string_view> had(has.begin(), has.end());
  for (const auto& [name, in] : state_->inputs) {
    const bool has_it = had.contains(name);
    const read_version& newest = in.versions.front();
    if (newest.deleted ? !has_it : !newest.text) continue;
    order o = newest.deleted ? order{name, newest.at, {}, wanted::gone, "", {}}
                             : order_for(in, name, agent);
    const bool needs_it = o.state == wanted::gone || only_kept_by_the_agent(o);
    if (has_it || !needs_it) all.inputs.push_back(std::move(o));
  }
  return all;
}

orders orders_for(const document::document_set& all, std::string_view id, std::string_view host,
                  std::vector<std::string> own_tags, const std::vector<std::string>& has) {
  return order_maker(all).make(id, host, std::move(own_tags), has);
}

orders merged(const orders& known, const orders& said) {
  if (said.tagged_by < known.tagged_by) return known;
  std::map<std::string, order> all;
  for (const order& o : known.inputs) all.emplace(o.name, o);
  for (const order& o : said.inputs) {
    const auto at = all.find(o.name);
    if (at != all.end()) {
      at->second = merged_order(at->second, o);
    } else if (!only_kept_by_the_agent(o)) {
      all.emplace(o.name, o);
    }
  }
  orders both{said.tags, said.tagged_by, {}};
  for (auto& [name, o] : all) both.inputs.push_back(std::move(o));
  forget_gone(both.inputs);
  const orders& newer = said.formats_version < known.formats_version ? known : said;
  both.formats = newer.formats;
  both.formats_version = newer.formats_version;
  return both;
}

std::string to_json(const orders& o) {
  ordered_json j{{"tags", o.tags}};
  if (o.tagged_by != document::version{}) j["tagged_by"] = format(o.tagged_by);
  j["inputs"] = ordered_json::array();
  for (const order& one : o.inputs) j["inputs"].push_back(order_json(one));
  if (o.formats_version > 0) {
    j["formats"] = o.formats;
    j["formats_version"] = o.formats_version;
  }
  return json_text(j);
}

result<orders> parse_orders(std::string_view json) {
  const ordered_json whole = parse_ordered_json(json);
  object_reader from(whole, "");
  orders o;
  o.tags = from.words("tags");
  if (!std::all_of(o.tags.begin(), o.tags.end(), valid_tag))
    from.refuse("tags", "one of the tags is invalid");
  o.tagged_by = read_version_of(from, "tagged_by");
  o.formats = from.words("formats");
  o.formats_version = from.number("formats_version");
  from.each("inputs", document::names_max, [&o](object_reader& one) {
    o.inputs.push_back(read_order(one));
    const std::size_t n = o.inputs.size();
    if (n > 1 && o.inputs[n - 1].name <= o.inputs[n - 2].name) {
      one.refuse("name", "inputs are not in order");
    }
  });
  if (const auto read = from.done(); !read) {
    return fail(errc::corruption, "invalid agent configuration: " + read.error().what);
  }
  return o;
}

std::string digest_of(const orders& o) {
  return to_hex(xxh3_128(to_json(o)));
}

}  // namespace oklog::fleet
