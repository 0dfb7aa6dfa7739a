// Recognizes syntax that users type out of habit from other query languages.
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <functional>

#include "oklog/base/text.h"
#include "query/diagnosis/repair.h"
#include "query/fields/network_set.h"
#include "query/search/offers.h"
#include "query/search/syntax.h"

namespace oklog::no_match {
namespace {

using grammar::contains_any;
using grammar::in_search_quotes;

// Group 1 of the regex captures the other language's syntax, which must begin a word or a value.
struct search_habit {
  re2::RE2 pattern;
  const char* ours;
  likelihood is;
};

std::span<const search_habit> search_habits() {
  constexpr likelihood certain = likelihood::certain;
  constexpr likelihood probable = likelihood::probable;
  static const std::array<search_habit, 11> all{{
      {{R"(('([^'"]+)')(?:$|[ ),]))"}, R"("\2")", certain},
      {{R"((`([^`"]+)`)(?:$|[ ),]))"}, R"("\2")", probable},
      {{R"((\|\|) )"}, "OR", certain},
      {{R"((&&) )"}, "AND", certain},
      {{R"((or|Or|\|) )"}, "OR", probable},
      {{R"((and|And|&) )"}, "AND", probable},
      {{R"((not |Not |! ?)[\pL("])"}, "NOT ", probable},
      {{R"((to) \S+[\]}])"}, "TO", probable},
      {{R"((in|IN) [\da-fA-F.:]+/\d)"}, "<<", certain},
      {{R"(((?:in|IN) ?\(([^ ()]+)\)))"}, R"(=\2)", probable},
      {{R"((%([^% "]+)%)(?:$|[ )]))"}, R"(*\2*)", probable},
  }};
  return all;
}

bool take_search_habit(grammar::cursor& in, likelihood least, repair& out) {
  const re2::StringPiece rest(in.rest().data(), in.rest().size());
  for (const search_habit& habit : search_habits()) {
    constexpr int count = 3;
    std::array<re2::StringPiece, count> groups;
    if (habit.is < least ||
        !habit.pattern.Match(rest, 0, rest.size(), re2::RE2::ANCHOR_START, groups.data(), count)) {
      continue;
    }
    habit.pattern.Rewrite(&out.text, habit.ours, groups.data(), count);
    out.reasons.push_back(read_as_text(trim(in.rest().substr(0, groups[1].size()))));
    in.at += groups[1].size();
    return true;
  }
  return false;
}

// Removes the backslashes that Lucene requires before special characters.
std::string without_lucene_escapes(std::string text) {
  static const re2::RE2 escape(R"(\\([-+:/.=!&|(){}\[\]^~*?<>@]))");
  re2::RE2::GlobalReplace(&text, escape, R"(\1)");
  return text;
}

// Suggests a condition if the name needs quotes in a search, or only `where` has the operator.
void add_as_condition(const std::string& word, repairs& out) {
  static const re2::RE2 odd_name(R"(([\pL_@$][\pL\d_.@$/#\[\]-]*)((?:!?[=~]|[<>]|:[^/:]).*))");
  std::string name;
  std::string rest;
  if (re2::RE2::FullMatch(word, odd_name, &name, &rest) && grammar::spell_name(name) != name) {
    out.push_back({{read_as_text(word)}, in_search_quotes(name) + rest});
  }
  if (const condition_text condition = split_condition(word); condition.op == "<<") {
    out.push_back({{read_as_text(word)}, term_of_condition(condition)});
  }
}

// These characters are rare in log lines but common in regular expressions. A text such as |ERROR|
// does not count, because as a regular expression it would match every line.
bool resembles_regex(const std::string& text) {
  const bool has_operator = contains_any(text, "|\\") || text.find(".*") != text.npos ||
                            text.starts_with('^') || text.ends_with('$');
  return has_operator &&
         !re2::RE2::PartialMatch("", re2::RE2(std::string(trim(text, "/")), re2::RE2::Quiet));
}

// Adds the suggestions that /store/search also makes.
void add_grammar_offers(const search_term& term, repairs& out) {
  const parameters typed{{"text", term.spelled}};
  for (const grammar::offer& offer : grammar::offers_for(term)) {
    if (offer.code == "logql") out.push_back({{read_as_text(term.values.front())}, offer.text});
    if (offer.code == "other_name") {
      out.push_back(
          {{reason("elsewhere", {{"name", split_condition(offer.text).name}})}, offer.text});
    }
    if (offer.code == "any_case") out.push_back({{reason("keeps_case", typed)}, offer.text});
  }
}

// Converts 5xx, 400..499 or 400-499 to a range. Returns "" for other values.
std::string range_meant_by(const std::string& value) {
  static const re2::RE2 status_class(R"([1-5][\dxX?][xX?])");
  static const re2::RE2 from_to(R"((\d{1,9})(?:\.\.|-)(\d{1,9}))");
  std::string low = value;
  std::string high = value;
  if (re2::RE2::FullMatch(value, status_class)) {
    std::ranges::replace_if(low, std::not_fn(is_digit), '0');
    std::ranges::replace_if(high, std::not_fn(is_digit), '9');
  } else if (!re2::RE2::FullMatch(value, from_to, &low, &high)) {
    return "";
  }
  return ":[" + low + " TO " + high + "]";
}

// Returns "" unless all values of the condition are such ranges.
std::string ranges_meant_by(const search_term& condition) {
  std::string any;
  for (const std::string& value : condition.values) {
    const std::string range = range_meant_by(value);
    if (range.empty()) return "";
    any.append(any.empty() ? "(" : " OR ")
        .append(grammar::spell_name(condition.name))
        .append(range);
  }
  return any + ")";
}

}  // namespace

repair without_habits(const std::string& search, likelihood least) {
  repair out{{}, "", least};
  for (grammar::cursor in{search}; !in.at_end();) {
    const std::size_t begin = in.at;
    const bool at_word = begin == 0 || contains_any(search.substr(begin - 1, 1), " (=:~,-");
    if (at_word && take_search_habit(in, least, out)) continue;
    if (in.at_quote()) {
      (void)in.take_quoted();
    } else {
      ++in.at;
    }
    out.text += in.since(begin);
  }
  return out;
}

repairs repairs_of_text(const search_term& term, bool literal) {
  repairs out;
  add_grammar_offers(term, out);
  if (term.kind == term_kind::regex) return out;
  const std::string& word = term.values.front();
  const no_match_reason as_text = read_as_text(word);
  if (const std::string plain = without_lucene_escapes(word); plain != word) {
    out.push_back({{as_text}, grammar::spell(plain)});
  }
  add_as_condition(word, out);
  const likelihood is = literal ? likelihood::guess : likelihood::probable;
  if (literal && contains_any(word, " =:<>~*\"'")) {
    out.push_back({{as_text}, "(" + without_habits(word, likelihood::probable).text + ")", is});
  }
  if (resembles_regex(word) && word.find("||") == word.npos) {
    out.push_back({{as_text}, "/" + word + "/", is});
  }
  if (names_networks(word)) {
    out.push_back(
        {{reason("network", {{"text", word}, {"name", "FIELD"}})}, "", likelihood::certain});
  }
  return out;
}

repairs repairs_of_value(const search_term& condition) {
  repairs out;
  add_grammar_offers(condition, out);
  if (condition.op != "=" && condition.op != ":") return out;
  const std::string name = grammar::spell_name(condition.name);
  const std::string value = value_list(condition);
  const no_match_reason as_text = read_as_text(value);
  if (names_networks(value)) {
    const no_match_reason network = reason("network", {{"text", value}, {"name", name}});
    return {{{network}, term_of_condition({condition.name, "<<", value}), likelihood::certain}};
  }
  if (const std::string ranges = ranges_meant_by(condition); !ranges.empty()) {
    const likelihood is = is_digit(value.back()) ? likelihood::guess : likelihood::certain;
    out.push_back({{as_text}, ranges, is});
  }
  if (const std::string plain = without_lucene_escapes(value); plain != value) {
    out.push_back({{as_text}, term_of_condition({condition.name, "=", plain})});
  }
  if (resembles_regex(value)) {
    out.push_back(
        {{as_text}, term_of_condition({condition.name, "~", std::string(trim(value, "/"))})});
  }
  out.push_back({{reason("as_condition", {{"text", condition.spelled}})},
                 in_search_quotes(condition.spelled),
                 likelihood::guess});
  return out;
}

std::string term_of_condition(const condition_text& condition) {
  const std::string name = (condition.negated ? "-" : "") + grammar::spell_name(condition.name);
  if (condition.op.empty()) return name + "=*";
  return name + condition.op + grammar::spell(condition.value, "/:");
}

std::string value_list(const search_term& condition) {
  std::string list;
  for (const std::string& value : condition.values)
    list.append(list.empty() ? "" : ",").append(value);
  return list;
}

}  // namespace oklog::no_match
