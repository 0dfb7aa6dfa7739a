#include "query/patterns/message_member.h"

#include "query/fields/word_table.h"
#include "query/patterns/line_failure.h"

namespace oklog {
namespace {

constexpr int message_objects_max = 3;  // The maximum nesting depth of a message.

// The lowest rank wins.
constexpr int template_rank = 0;
constexpr int nested_rank_max = 5;  // A nested `request.body` is not a message.
constexpr int rare_name_rank = 11;
constexpr int bare_template_rank = 12;
constexpr int no_message_rank = 13;

using message_name = known_word<int>;
constexpr word_table message_names(std::array{
    message_name{"@mt", 0}, message_name{"message", 1}, message_name{"msg", 2},
    message_name{"@message", 3}, message_name{"@m", 4}, message_name{"short_message", 5},
    message_name{"log", 6}, message_name{"body", 7}, message_name{"event", 8},
    message_name{"textpayload", 9}, message_name{"text", 10},
    message_name{"logmessage", rare_name_rank}, message_name{"_msg", rare_name_rank},
    message_name{"_entry", rare_name_rank}, message_name{"_raw", rare_name_rank}});

[[gnu::always_inline]] inline int rank_of_message_name(std::string_view name) {
  if (const int* const rank = message_names.find(name)) return *rank;
  if (name.size() < std::string_view("fields.message").size()) return no_message_rank;
  if (name == "MessageTemplate" || name == "messageTemplate" || name == "message_template" ||
      name == "{OriginalFormat}") {
    return template_rank;
  }
  const bool other =
      name == "RenderedMessage" || name == "formattedMessage" || name == "fields.message";
  return other ? nested_rank_max : no_message_rank;
}

struct ranked_message {
  int rank = no_message_rank;
  std::string_view text;
};

ranked_message best_message(const json_object& json, std::size_t begin, std::size_t end,
                            int depth) {
  ranked_message best;
  bool has_objects = false;
  for (std::size_t i = begin; i < end; i = json[i].next) {
    has_objects = has_objects || json[i].kind == json_kind::object;
    if (json[i].kind != json_kind::text || json[i].size == 0) continue;
    int rank = rank_of_message_name(json.name(json[i]));
    if (rank == template_rank && is_bare_template(json.value(json[i]))) rank = bare_template_rank;
    if (rank == no_message_rank || (depth > 0 && rank > nested_rank_max)) continue;
    if (rank <= best.rank) best = {rank, json.value(json[i])};
  }
  if (!has_objects || depth == message_objects_max) return best;
  const std::string_view own = best.text;
  for (std::size_t i = begin; i < end; i = json[i].next) {
    const std::string_view name = json.name(json[i]);
    // In CloudNativePG, the message is the name of the object that holds the real message. In .NET,
    // the template is in "State".
    const bool named = !own.empty() && name == own;
    if (json[i].kind != json_kind::object || !(own.empty() || named || name == "State")) continue;
    if (names_failure(name)) continue;
    const ranked_message inner = best_message(json, i + 1, json[i].next, depth + 1);
    if (inner.rank < (named ? no_message_rank : best.rank)) best = inner;
  }
  return best;
}

}  // namespace

bool names_message(std::string_view key) {
  return rank_of_message_name(key) != no_message_rank;
}

std::optional<std::string_view> message_member(const json_object& json) {
  const std::string_view text = best_message(json, 0, json.end(), 0).text;
  return text.empty() ? std::nullopt : std::optional(text);
}

std::optional<std::string_view> old_message_member(const json_object& json) {
  std::optional<std::string_view> message;
  int best = rare_name_rank - 1;
  for (std::size_t i = 0; i < json.end(); i = json[i].next) {
    if (json[i].kind != json_kind::text || json[i].size == 0) continue;
    const int* const rank = message_names.find(json.name(json[i]));
    if (rank == nullptr || best < *rank) continue;
    best = *rank;
    message = json.value(json[i]);
  }
  return message;
}

}  // namespace oklog
