// Compares random histories with a model that remembers everything. Users write documents on random
// nodes, the nodes synchronize occasionally, and agents poll random nodes.
#include <catch2/catch.hpp>
#include <map>
#include <optional>
#include <set>

#include "features/fleet/input_document.h"
#include "features/fleet/orders.h"
#include "fleet_documents.h"
#include "oklog/base/prng.h"

using namespace oklog;
using namespace oklog::fleet;

namespace {

const std::vector<std::string> some_tags{"a", "b", "c"};
const std::vector<std::string> some_names{"one", "two", "three"};

// Holds a written input in a form that the model can evaluate easily.
struct plain_input {
  bool deleted = false;
  std::string tag;      // The tag that selects agents. Empty selects all.
  std::string without;  // The tag that excludes agents, if any.
  std::string paused;   // The tag of the paused agents, if any.
  unsigned percent = 100;
  document::version before;
};

std::string text_of(const plain_input& p, std::uint64_t n) {
  std::string text = R"({"path":"/)" + std::to_string(n) + "\"";
  if (!p.tag.empty()) text += R"(,"tags":[")" + p.tag + "\"]";
  if (!p.without.empty()) text += R"(,"except":{"tags":[")" + p.without + "\"]}";
  if (!p.paused.empty()) text += R"(,"switched":[{"tags":[")" + p.paused + "\"]}]";
  if (p.percent != 100) text += R"(,"percent":)" + std::to_string(p.percent);
  return text + "}";
}

struct agent {
  std::string id;
  std::vector<std::string> own_tags;
  orders known;

  std::vector<std::string> has() const {
    std::vector<std::string> names;
    for (const order& o : known.inputs) {
      if (o.state != wanted::gone) names.push_back(o.name);
    }
    return names;
  }
  void ask(const document::document_set& node) {
    known = merged(known, orders_for(node, id, id, own_tags, has()));
  }
};

struct fleet_history {
  explicit fleet_history(std::uint64_t seed) : random(seed) {
    for (int i = 0; i < 8; ++i) {
      agent a;
      a.id = "agent" + std::to_string(i);
      for (const std::string& tag : some_tags) {
        if (random.chance(1, 2)) a.own_tags.push_back(tag);
      }
      agents.push_back(std::move(a));
    }
  }

  prng random;
  std::vector<document::document_set> nodes{3};
  std::vector<agent> agents;
  std::map<std::string, std::map<document::version, plain_input>> written;
  std::uint64_t clock = 1;

  template <class T>
  T& any(std::vector<T>& of) {
    return of[random.below(of.size())];
  }
  std::string maybe_tag() { return random.chance(1, 2) ? "" : some_tags[random.below(3)]; }

  void write_input() {
    document::document_set& node = any(nodes);
    const document::title of{"input", some_names[random.below(some_names.size())]};
    const document::edition* const now = node.find(of);
    const document::edition* const last = node.newest(of);
    plain_input p;
    if (last != nullptr) p.before = last->at;
    p.deleted = now != nullptr && random.chance(1, 6);
    p.tag = maybe_tag();
    p.without = random.chance(1, 3) ? maybe_tag() : "";
    p.paused = maybe_tag();
    if (random.chance(1, 2)) p.percent = static_cast<unsigned>(random.below(100));
    document::edition next;
    next.deleted = p.deleted;
    next.text = p.deleted ? "" : text_of(p, clock);
    if (now != nullptr) next.before = now->at;
    const auto done = node.write(of, next, fresh());
    REQUIRE(done);
    written[of.name][done->at] = p;
  }
  void write_tags() {
    document::document_set& node = any(nodes);
    const document::title of{"agent", any(agents).id};
    const document::edition* const now = node.find(of);
    document::edition next;
    next.deleted = now != nullptr && random.chance(1, 4);
    if (!next.deleted) {
      next.text =
          to_json(agent_document{{some_tags[random.below(3)]}, {some_tags[random.below(3)]}});
    }
    if (now != nullptr) next.before = now->at;
    REQUIRE(node.write(of, next, fresh()));
  }
  ulid fresh() { return ulid::make(++clock, random.below(ulid::stream_max), 1); }

  void step() {
    const std::uint64_t what = random.below(10);
    if (what < 3) {
      write_input();
    } else if (what < 4) {
      write_tags();
    } else if (what < 5) {
      any(nodes).merge(any(nodes));
    } else {
      agent& a = any(agents);
      const orders before = a.known;
      a.ask(any(nodes));
      check_sound(before, a.known);
    }
  }

  // Checks that an agent never reverts to older `orders`, and that each input's text matches its
  // version.
  void check_sound(const orders& before, const orders& after) {
    CHECK(after.tagged_by >= before.tagged_by);
    std::map<std::string, document::version> decided;
    for (const order& o : after.inputs) {
      decided[o.name] = o.decided_by;
      if (o.state == wanted::gone) continue;
      REQUIRE(written[o.name].contains(o.version));
      CHECK(o.input == R"({"path":"/)" + std::to_string(o.version.id.ms() - 1) + "\"}");
    }
    for (const order& o : before.inputs) CHECK(decided[o.name] >= o.decided_by);
  }

  void heal() {
    for (int i = 0; i < 2; ++i) {
      for (document::document_set& a : nodes) {
        for (const document::document_set& b : nodes) a.merge(b);
      }
    }
  }

  struct expected {
    document::version version;
    bool paused = false;
    friend bool operator==(const expected&, const expected&) = default;
  };
  // Returns the input that the agent should eventually run, according to the model.
  std::optional<expected> wanted_of(const agent& a, const std::vector<std::string>& tags,
                                    const std::string& name) {
    const std::map<document::version, plain_input>& all = written[name];
    const auto has = [&tags](const std::string& tag) {
      return std::find(tags.begin(), tags.end(), tag) != tags.end();
    };
    if (all.empty()) return std::nullopt;
    const plain_input& newest = all.rbegin()->second;
    document::version at = all.rbegin()->first;
    while (at != document::version{} && !all.at(at).deleted &&
           first_percent(a.id, name) > all.at(at).percent) {
      at = all.at(at).before;
    }
    if (at == document::version{} || newest.deleted) return std::nullopt;
    const plain_input& mine = all.at(at);
    if (mine.deleted || (!mine.tag.empty() && !has(mine.tag))) return std::nullopt;
    if (has(mine.without) || has(newest.without)) return std::nullopt;
    return expected{at, has(newest.paused)};
  }
};

}  // namespace

TEST_CASE(
    "orders: after any sequence of changes, all agents end up with the current configuration") {
  unsigned running = 0;
  unsigned on_shares = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    INFO("seed " << seed);
    fleet_history h(seed);
    // This writes fewer versions of each document than the history keeps.
    for (int i = 0; i < 60; ++i) h.step();
    h.heal();
    REQUIRE(h.nodes[0].digest() == h.nodes[1].digest());
    for (agent& a : h.agents) {
      a.ask(h.any(h.nodes));
      const orders settled = a.known;
      a.ask(h.any(h.nodes));
      CHECK(a.known == settled);
      for (const std::string& name : some_names) {
        const auto want = h.wanted_of(a, a.known.tags, name);
        const auto got = std::find_if(a.known.inputs.begin(), a.known.inputs.end(),
                                      [&name](const order& o) { return o.name == name; });
        const bool reads = got != a.known.inputs.end() && got->state != wanted::gone;
        INFO(a.id << " " << name);
        REQUIRE(reads == want.has_value());
        if (!want) continue;
        CHECK(got->version == want->version);
        CHECK((got->state == wanted::paused) == want->paused);
        running += want->paused ? 0 : 1;
        on_shares += got->version == got->decided_by ? 0 : 1;
      }
    }
  }
  // These checks ensure that the random histories exercised enough cases.
  CHECK(running > 500);
  CHECK(on_shares > 100);
}
