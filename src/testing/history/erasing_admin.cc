#include "testing/history/erasing_admin.h"

#include <algorithm>

#include "oklog/api/roster_api.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "oklog/record/topic.h"
#include "testing/history/late_lines.h"
#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t disks_of_an_erasure = 3;
constexpr duration admin_patience = 25s;
constexpr std::uint64_t receipts_pause_ms = 3000;  // The average pause between requests.

parameters parameters_of(const question& wish) {
  parameters all;
  if (wish.from != ulid_min) all.emplace_back("from", format(wish.from));
  const std::string choice = wish.choice();
  for (std::string_view rest = std::string_view(choice).substr(1); !rest.empty();) {
    std::string_view value = take_until(rest, '&');
    const std::string_view name = take_until(value, '=');
    all.emplace_back(name, *percent_decode(value));
  }
  return all;
}

std::string places_in(api::erase_receipt r) {
  r.facts.found = {};
  r.beyond_reach.clear();
  return api::to_json(std::vector{std::move(r)});
}

}  // namespace

erasing_admin::erasing_admin(sim::world& world, fleet& nodes, bucket_judge& objects,
                             questions& asker, erasure_judge& erasures, erased_remains& remains,
                             const plan& p, erasing_figures& figures,
                             std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      objects_(objects),
      asker_(asker),
      erasures_(erasures),
      remains_(remains),
      plan_(p),
      figures_(figures),
      wrong_(std::move(wrong)),
      random_(p.seed ^ 0x65726173) {}

api::erase_client erasing_admin::client_of(std::size_t node) {
  return {nodes_.asker(), nodes_.url(node, "")};
}

bool erasing_admin::is_running_store(std::size_t i) const {
  return cluster::has_store(nodes_.role(i)) && nodes_.serves(i);
}

// Erasing

wall_time erasing_admin::earliest_clock() const {
  wall_time earliest = wall_time::max();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    earliest = std::min(earliest, nodes_.host(i).env().clock.now());
  }
  return earliest;
}

question erasing_admin::draw_topic(const fault_event& e) const {
  question wish;
  wish.topic = plan_.topics ? "t" + std::to_string(e.amount / 4 % 3) : std::string(default_topic);
  if (e.amount / 16 % 2 == 0) {
    wish.from = ulid::lowest(static_cast<std::uint64_t>(unix_ms(earliest_clock() - 15s)));
  }
  return wish;
}

// No two erasure queries share a word, so that the checker can identify each erasure by its word.
question erasing_admin::draw_wish(const fault_event& e) {
  question wish;
  if (plan_.settings.st.close_topics_from == 0 && e.other / 8 % 3 > 0) return draw_topic(e);
  const std::uint64_t kind = e.other % 8;
  if (kind < 2) {
    wish.host = plan_.agents > 0 && kind == 0 ? "a0" : late_lines::host(e.amount);
    return wish;
  }
  wish.needle = load::word(plan_.seed + words_++);
  if (kind < 4) {
    wish.field = "user";
    wish.needle.insert(0, "u-");
  }
  if (kind == 6) wish.without = load::word(plan_.seed + words_++);
  wish.inverted = kind == 7;
  if (plan_.topics && (wish.inverted || e.amount % 4 == 0)) {
    wish.topic = "t" + std::to_string(e.amount / 4 % 3);
  }
  if (e.amount / 16 % 5 == 0 || (wish.inverted && !plan_.topics)) {
    const wall_time from = earliest_clock() - 15s;
    wish.from = ulid::lowest(static_cast<std::uint64_t>(unix_ms(from)));
  }
  return wish;
}

env::awaitable<std::size_t> erasing_admin::living_nodes(std::size_t seen_by) {
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(seen_by, "/-/cluster"), 2s);
  const json body = parse_json(r.body);
  const auto alive = [](const json& member) { return text_in(member, "state") == "alive"; };
  co_return static_cast<std::size_t>(std::ranges::count_if(list_in(body, "members"), alive));
}

// Compares the disks that have had the erasure with the node's roster (rule E20). Returns an empty
// string if enough stores have saved it.
std::string erasing_admin::missing_quorum(std::size_t node, const ulid& erasure) const {
  const auto file = nodes_.host(node).stored().contents(store_dir + "/roster.json");
  const auto roster = api::parse_roster(file.value_or(""));
  if (!roster) return "";
  std::multiset<std::string> sites;  // Both sets have one entry for each store.
  std::multiset<std::string> saving_sites;
  for (const cluster::store_entry* store : roster->counted()) {
    if (store->admitted) sites.insert(store->site);
  }
  for (const auto& [id, store] : roster->stores()) {
    if (erasures_.all().at(erasure).stores.contains(format(id))) saving_sites.insert(store.site);
  }
  const auto has_several = [](const auto& all) {
    return !all.empty() && *all.begin() != *all.rbegin();
  };
  const std::size_t required = std::min<std::size_t>(roster->factor(), sites.size());
  if (saving_sites.size() < required) {
    return std::to_string(saving_sites.size()) + " of " + std::to_string(required) + " stores";
  }
  return has_several(sites) && !has_several(saving_sites) ? "one site" : "";
}

env::awaitable<result<>> erasing_admin::find_and_confirm(std::size_t node, question wish,
                                                         duration thinks) {
  api::erase_client client = client_of(node);
  const duration begun = world_.elapsed();
  CO_TRY_LET(const api::erase_preview preview, co_await client.find(parameters_of(wish)));
  co_await world_.loop().sleep(thinks);
  const std::size_t living_before = co_await living_nodes(node);
  const auto outcome = co_await client.confirm(preview.id, true);
  if (!outcome && has_cause(outcome.error(), api::erasure_unconfirmed_cause)) {
    if (outcome.error().code != errc::timeout) wrong_("E20: the status is not 504");
    erasures_.note_unconfirmed(preview.id, node);
  }
  if (!outcome) co_return outcome.error();
  const api::erase_confirmation& done = *outcome;
  if (!erasures_.confirm(done.id, begun)) co_return result<>{};
  if (const std::string saved = missing_quorum(node, done.id); !saved.empty()) {
    wrong_("E20: " + text_of(node) + " has confirmed " + format(done.id) + " with only " + saved);
  }
  const std::size_t disks = erasures_.all().at(done.id).disks.size();
  const std::size_t living_after = co_await living_nodes(node);
  if (disks < std::min({living_before, living_after, disks_of_an_erasure})) {
    wrong_("E4: " + format(done.id) + " is confirmed, and on " + std::to_string(disks) +
           " disks, though " + text_of(node) + " sees " + std::to_string(living_after) + " nodes");
  }
  co_return result<>{};
}

env::awaitable<void> erasing_admin::erase(fault_event e) {
  co_await world_.loop().sleep(e.at);
  std::size_t node = e.where;
  for (std::size_t tries = 0; tries < nodes_.size() && !is_running_store(node); ++tries) {
    node = (node + 1) % nodes_.size();
  }
  const question wish = draw_wish(e);
  erasures_.expect(wish);
  const duration thinks = e.amount / 128 % 3 * 1s;
  auto erasing = find_and_confirm(node, wish, thinks);
  const auto done =
      co_await env::with_timeout(world_.loop(), admin_patience, "erasing", std::move(erasing));
  nodes_.asker().log.info("erase", {{"at", text_of(node)},
                                    {"question", wish.choice()},
                                    {"outcome", done ? "confirmed" : done.error().what}});
  if (!done) {
    ++figures_.failed;
    if (done.error().code == errc::invalid) wrong_("an erasure is refused: " + done.error().what);
    if (!has_cause(done.error(), api::erasure_unconfirmed_cause)) co_return;
  }
  env::task_group asking(world_.loop());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (is_running_store(i)) asking.spawn(asker_.ask_about(i, wish));
  }
  co_await asking.join();
}

// Receipts

std::optional<std::size_t> erasing_admin::node_of(const api::location_receipt& place) const {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const std::string& home = cluster::has_store(nodes_.role(i)) ? store_dir : ingest_dir;
    if (id_of(nodes_.host(i).stored(), home) == format(place.node)) return i;
  }
  return std::nullopt;
}

// Checks only files that had erased lines both before and after the request. Once an erasure has
// ended, unresponsive nodes count as clean, because the data that they received since is unknown.
void erasing_admin::check_receipt(const api::erase_receipt& r, std::size_t asked, std::size_t node,
                                  const erased_remains::files& had) {
  const auto is_it = [&](const api::location_receipt& place) { return node_of(place) == node; };
  const auto place = std::ranges::find_if(r.nodes, is_it);
  const bool named = place != r.nodes.end();
  const auto of_former_stores = [](const std::string& sentence) {
    return sentence.find("have left the cluster") != std::string::npos;
  };
  if (named) ++(place->gone() ? figures_.said_gone : figures_.said_left);
  if (named ? !place->gone() : !r.gone || std::ranges::any_of(r.beyond_reach, of_former_stores)) {
    return;
  }
  const bool was_asked = named && (!r.end || node == asked);
  for (const auto& [path, returned] : remains_.files_with_erased(node, r.facts.id)) {
    if (!had.contains(path) || (returned && !was_asked)) continue;
    return wrong_("the receipt of " + text_of(asked) + " says gone, and " + path + " of " +
                  text_of(node) + " has erased lines: " + places_in(r));
  }
}

env::awaitable<result<api::erase_receipt>> erasing_admin::read_receipt(std::size_t node, ulid id) {
  std::vector<erased_remains::files> had(nodes_.size());
  for (std::size_t i = 0; i < had.size(); ++i) had[i] = remains_.files_with_erased(i, id);
  api::erase_client client = client_of(node);
  auto asking = client.receipts(id);
  CO_TRY_LET(auto receipts, co_await env::with_timeout(world_.loop(), admin_patience, "a receipt",
                                                       std::move(asking)));
  if (receipts.size() != 1) co_return fail(errc::corruption, "the answer has no receipt");
  if (receipts[0].confirmed_at) erasures_.note_confirmed_receipt(id);
  for (std::size_t i = 0; i < had.size(); ++i) check_receipt(receipts[0], node, i, had[i]);
  co_return std::move(receipts[0]);
}

env::awaitable<void> erasing_admin::read_receipts_for_ever() {
  while (true) {
    co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(2 * receipts_pause_ms)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const std::size_t node = random_.below(nodes_.size());
    const auto& all = erasures_.all();
    if (all.empty() || !is_running_store(node)) continue;
    const ulid id = std::next(all.begin(), static_cast<long>(random_.below(all.size())))->first;
    (void)co_await read_receipt(node, id);
  }
}

// An unreadable file or object blocks the erasure until an operator deletes it.
void erasing_admin::remove_obstacles(const api::erase_receipt& r) {
  if (r.bucket) {
    for (const std::string& obstacle : r.bucket->obstacles) objects_.delete_damaged(obstacle);
  }
  for (const api::location_receipt& place : r.nodes) {
    const auto node = node_of(place);
    if (!node || place.obstacles.empty()) continue;
    sim::disk& d = nodes_.host(*node).stored();
    for (const std::string& path : d.files()) {
      const auto names_it = [&path](const std::string& obstacle) {
        return obstacle.find(base_name(path)) != std::string::npos;
      };
      const bool in_trash = path.ends_with(".released") || path.ends_with(".trashed");
      if (!in_trash && !is_in(path, store_dir + "/quarantine")) continue;
      if (std::ranges::any_of(place.obstacles, names_it)) (void)d.remove(path);
    }
  }
}

env::awaitable<std::string> erasing_admin::unfinished(bool with_bucket) {
  std::string left = erasures_.ignorant_node();
  if (left.empty()) left = remains_.on_disks();
  if (!left.empty() || !with_bucket) co_return left;
  left = remains_.in_bucket();
  if (left.empty()) erasures_.settle();
  const std::vector<ulid> all(erasures_.in_force().begin(), erasures_.in_force().end());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!is_running_store(i)) continue;
    for (const ulid& id : all) {
      const auto r = co_await read_receipt(i, id);
      if (!r) co_return text_of(i) + " shows no receipt: " + r.error().what;
      if (r->gone) continue;
      remove_obstacles(*r);
      co_return left.empty() ? text_of(i) + " does not say gone: " + places_in(*r) : left;
    }
  }
  if (!left.empty() && left == remains_.in_bucket()) wrong_("all receipts say gone, and " + left);
  co_return left;
}

}  // namespace oklog::history
