#include "features/changes/detectors/ranking.h"

#include <cmath>
#include <map>
#include <numeric>
#include <set>

#include "features/changes/detectors/clues.h"
#include "features/changes/detectors/failed_units.h"
#include "features/changes/detectors/folding.h"

namespace oklog::changes {
namespace {

constexpr std::size_t shortlist_max = 24;
constexpr std::size_t shortlisted_new_errors_max = 12;  // In addition to `shortlist_max`.
constexpr std::size_t shortlisted_alike_max = 4;        // Per service, kind and level.
constexpr std::size_t symptoms_max = 8;
// Evidence is capped at these values, because higher values only indicate that a service is busy.
constexpr double telling_evidence_max = 300;
constexpr double telling_slow_evidence_max = 40;
// A crash ranks above any change in one service's lines. A unit that exited with an error may be a
// minor job, so it ranks below a flood of new errors.
constexpr double killed_unit_score = 35;
constexpr double failed_unit_score = 24;

double weight_of_kind(const candidate& c) {
  const finding& f = c.facts;
  if (f.kind == finding_kind::place) return 20;
  if (f.kind == finding_kind::silent) {
    if (f.service.empty()) return 0.5;  // A cluster-wide silence ranks below its likely causes.
    return f.pattern.empty() && f.name.empty() ? 4 : 2;
  }
  if (f.slower) {
    // In a chain of calls, the innermost service slows down by the largest factor.
    return 2 + 0.25 * std::log2(std::clamp(c.slowing, 1.0, 128.0));
  }
  if (c.gravity < line_level::warn) return 1;
  const double weight = c.gravity == line_level::warn ? 2 : c.gravity == line_level::error ? 3 : 4;
  return f.kind == finding_kind::new_lines ? 1.5 * weight : weight;
}

double score_of_candidate(const candidate& c) {
  const finding& f = c.facts;
  if (f.kind == finding_kind::failed)
    return c.gravity == line_level::fatal ? killed_unit_score : failed_unit_score;
  double score = weight_of_kind(c) *
                 std::log(std::clamp(c.change.evidence, evidence_min,
                                     f.slower ? telling_slow_evidence_max : telling_evidence_max));
  if (c.change.over) score *= 0.75;
  if (c.worth != merit::solid) score *= 0.5;
  if (c.is_relay) return score * 0.6;
  if (tells_of_bad_answer(f.pattern)) return score * 0.7;
  return tells_of_failed_call(f.pattern) ? score * 0.85 : score;
}

void sort_by_score(std::vector<candidate>& found) {
  std::stable_sort(found.begin(), found.end(), [](const candidate& a, const candidate& b) {
    // Among equals, the earlier one is more likely to be the cause.
    return std::tie(a.facts.score, b.facts.since) > std::tie(b.facts.score, a.facts.since);
  });
}

// Ranks each silence that still lasts above the new kinds of lines that are no more certain than
// it.
void prefer_lasting_silence(std::vector<candidate>& found) {
  for (candidate& silent : found) {
    if (silent.facts.kind != finding_kind::silent || silent.change.over) continue;
    if (silent.worth == merit::faint) continue;
    const double own_score = silent.facts.score;  // This preserves the order among silences.
    for (const candidate& c : found) {
      const bool is_new_kind = c.facts.kind == finding_kind::new_lines &&
                               c.facts.level < line_level::warn && c.gravity < line_level::error;
      if (is_new_kind && c.worth <= silent.worth)
        silent.facts.score = std::max(silent.facts.score, c.facts.score + own_score / 100);
    }
  }
  sort_by_score(found);
}

// One silent pod is insignificant, but a host that goes silent in several services is reported.
void confirm_silent_places(std::vector<candidate>& found) {
  std::map<std::pair<std::string, std::string>, std::vector<candidate*>> places;
  for (candidate& c : found) {
    if (c.facts.kind != finding_kind::silent || c.facts.name.empty()) continue;
    places[{c.facts.name, c.facts.value}].push_back(&c);
  }
  for (const auto& [place, silent] : places) {
    if (silent.size() < 2 || !begin_together(*silent[0], *silent[1])) continue;
    for (candidate* c : silent) c->worth = std::max(c->worth, merit::passing);
  }
}

bool accompanies_trouble(const candidate& c, const std::vector<candidate>& found) {
  return std::any_of(found.begin(), found.end(), [&](const candidate& other) {
    if (other.worth != merit::solid || !other.is_trouble() || other.service == nullptr)
      return false;
    if (!begin_together(other, c)) return false;
    if (c.service == other.service) return true;
    if (c.worth == merit::passing) return other.gravity != line_level::warn;
    return c.is_trouble() && mentions_service(c.facts.pattern, other.facts.service);
  });
}

// Decides which candidates are symptoms of which others. REQUIRES: `found` is sorted by score.
class symptom_sorter {
 public:
  explicit symptom_sorter(const std::vector<candidate>& found)
      : found_(found), heads_(found.size()), is_cause_(found.size()) {
    std::iota(heads_.begin(), heads_.end(), 0);
  }

  // Returns the index of each candidate's parent, or its own index.
  std::vector<std::size_t> find_heads() && {
    for (std::size_t i = 0; i < found_.size(); ++i) fold_under_failed_unit(i);
    for (std::size_t i = 0; i < found_.size(); ++i) fold_failed_call(i);
    for (std::size_t i = 0; i < found_.size(); ++i) fold_silence_around(i);
    for (std::size_t i = 0; i < found_.size(); ++i) fold_echo(i);
    return std::move(heads_);
  }

 private:
  void fold(std::size_t symptom, std::size_t under) {
    const std::size_t head = heads_[under];
    std::replace(heads_.begin(), heads_.end(), symptom, head);
  }

  void fold_under_failed_unit(std::size_t i) {
    for (std::size_t j = 0; j < found_.size() && heads_[i] == i; ++j) {
      if (found_[j].facts.kind == finding_kind::failed && belongs_to_failure(found_[i], found_[j]))
        fold(i, j);
    }
  }

  void fold_failed_call(std::size_t i) {
    for (std::size_t j = 0; j < found_.size() && heads_[i] == i; ++j) {
      if (heads_[j] == i || !blames(found_[i], found_[j])) continue;
      fold(i, j);
      is_cause_[j] = true;
    }
  }

  // When one service fails, the services behind it run out of work and go quiet too. They go under
  // the one that callers blame, or else under a simultaneous error, or else under the busiest one.
  void fold_silence_around(std::size_t i) {
    std::vector<std::size_t> quiet;
    std::set<const service_scene*> services;
    for (std::size_t j = 0; j < found_.size(); ++j) {
      if (heads_[j] != j || !go_quiet_together(found_[i], found_[j])) continue;
      quiet.push_back(j);
      services.insert(found_[j].service);
    }
    if (heads_[i] != i || (services.size() < 2 && !services.contains(nullptr))) return;
    std::size_t cause = std::ranges::max(quiet, {}, [this](std::size_t j) {
      return std::tuple<bool, bool, double>(is_cause_[j], found_[j].facts.pattern.empty(),
                                            -found_[j].excess());
    });
    for (std::size_t j = 0; j < found_.size() && !is_cause_[cause]; ++j) {
      if (!may_starve(found_[j], found_[i])) continue;
      cause = heads_[j];
      is_cause_[cause] = true;
    }
    for (const std::size_t j : quiet) {
      if (j != cause && !is_cause_[j]) fold(j, cause);
    }
  }

  void fold_echo(std::size_t i) {
    if (found_[i].facts.kind == finding_kind::failed) return;
    for (std::size_t j = 0; j < i && heads_[i] == i; ++j) {
      if (is_cause_[i] && found_[j].facts.kind != finding_kind::place) continue;
      if (heads_[j] == i || found_[heads_[j]].worth < found_[i].worth) continue;
      if (echoes(found_[i], found_[j])) fold(i, j);
    }
  }

  const std::vector<candidate>& found_;
  std::vector<std::size_t> heads_;
  std::vector<bool> is_cause_;
};

// Returns true if `head` already has a slowdown or silence of the same service as a symptom.
bool repeats_symptom(const finding& f, const finding& head) {
  const auto same = [&](const finding& other) {
    return other.service == f.service && other.kind == f.kind;
  };
  return (f.slower || f.kind == finding_kind::silent) &&
         std::any_of(head.symptoms.begin(), head.symptoms.end(), same);
}

// Groups symptoms under their parent findings. A parent takes the highest score in its group.
std::vector<candidate> fold_symptoms(std::vector<candidate> found) {
  const std::vector<std::size_t> heads = symptom_sorter(found).find_heads();
  for (std::size_t i = 0; i < found.size(); ++i) {
    candidate& parent = found[heads[i]];
    finding& head = parent.facts;
    if (found[i].facts.kind == finding_kind::silent)
      parent.worth = std::max(parent.worth, found[i].worth);
    if (found[i].newness == novelty::rare) parent.newness = novelty::rare;
    if (heads[i] == i || head.symptoms.size() == symptoms_max) continue;
    if (repeats_symptom(found[i].facts, head)) continue;
    head.score = std::max(head.score, found[i].facts.score);
    finding& symptom = head.symptoms.emplace_back(std::move(found[i].facts));
    if (head.just_before.empty() && symptom.since <= head.since &&
        head.kind != finding_kind::failed)
      head.just_before = symptom.just_before;
    symptom.just_before.clear();
  }
  std::vector<candidate> folded;
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (heads[i] == i) folded.push_back(std::move(found[i]));
  }
  sort_by_score(folded);
  return folded;
}

// Lowers the scores of a service's later findings, so that they do not crowd out other services.
void discount_repeats(std::vector<candidate>& found) {
  std::map<std::pair<std::string, bool>, int> seen;
  for (candidate& c : found) {
    c.facts.score *=
        std::pow(0.7, std::min(seen[{c.facts.service, c.facts.slower.has_value()}]++, 8));
  }
  sort_by_score(found);
}

bool is_fresh_error(const candidate& c) {
  return c.gravity >= line_level::error && !c.change.over && c.facts.lines >= 5;
}

bool is_among(const finding& f, const std::vector<finding>& shown) {
  return std::ranges::any_of(shown, [&](const finding& other) {
    return other.choice.where == f.choice.where || is_among(f, other.symptoms);
  });
}

// If there is not enough room for all minor new errors, the most recent ones are kept.
void prefer_recent_errors(std::vector<candidate>& found) {
  for (candidate& c : found) {
    if (c.worth == merit::faint && c.newness != novelty::known)
      c.facts.score *= 1 + c.change.spans.begin / 1e4;
  }
  sort_by_score(found);
}

void score_all(std::vector<candidate>& found) {
  for (candidate& c : found) c.facts.score = score_of_candidate(c);
  sort_by_score(found);
}

}  // namespace

std::vector<candidate> shortlist(std::vector<candidate> found) {
  confirm_silent_places(found);
  score_all(found);
  prefer_recent_errors(found);
  discount_repeats(found);
  std::vector<candidate> kept;
  std::map<std::tuple<std::string, finding_kind, line_level>, std::size_t> alike;
  std::size_t new_errors = 0;
  for (const candidate& c : found) {
    const finding& f = c.facts;
    const bool is_worthy = c.worth != merit::faint || accompanies_trouble(c, found);
    if (is_worthy && kept.size() - new_errors < shortlist_max &&
        ++alike[{f.service, f.kind, c.gravity}] <= shortlisted_alike_max) {
      kept.push_back(c);
    } else if (c.newness != novelty::known && new_errors < shortlisted_new_errors_max) {
      ++new_errors;
      kept.push_back(c);
    }
  }
  return kept;
}

std::vector<finding> rank_and_fold(std::vector<candidate> found) {
  score_all(found);
  prefer_lasting_silence(found);
  std::vector<candidate> heads = fold_symptoms(found);
  discount_repeats(heads);
  prefer_lasting_silence(heads);
  const bool any_solid = std::any_of(heads.begin(), heads.end(),
                                     [](const candidate& c) { return c.worth == merit::solid; });
  std::vector<finding> shown;
  std::size_t rare = 0;  // These do not take the place of other findings.
  for (const candidate& c : heads) {
    if (shown.size() == findings_max) break;
    const std::size_t others = shown.size() - rare;
    if (c.worth == merit::solid || (others < 3 && accompanies_trouble(c, found)) ||
        (c.worth == merit::passing && others == 0 && (!any_solid || is_fresh_error(c)))) {
      shown.push_back(c.facts);
    } else if (c.newness == novelty::rare) {
      shown.push_back(c.facts);
      ++rare;
    }
  }
  return shown;
}

std::vector<finding> other_new_errors(std::vector<candidate> found,
                                      const std::vector<finding>& shown) {
  std::erase_if(found, [&](const candidate& c) {
    return c.newness == novelty::known || is_among(c.facts, shown);
  });
  score_all(found);
  prefer_recent_errors(found);
  discount_repeats(found);
  std::vector<finding> errors;
  errors.reserve(found.size());
  for (candidate& c : found) errors.push_back(std::move(c.facts));
  return errors;
}

}  // namespace oklog::changes
