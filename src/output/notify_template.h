// Expands a user's template for the body of a webhook. Placeholders are written in double braces:
//
//   {"message": "{{title}}", "user": "{{field.user}}", "url": "{{link}}"}
//
// `{{ name }}` and `{{ .name }}` are equivalent. This code does no I/O.
#pragma once

#include <string>

#include "oklog/output/notify.h"

namespace oklog::output {

// Determines how values are escaped.
enum class body_format { text, json, form, markup };

// Infers the body's format from the template and from the Content-Type in `how`.
body_format template_format(const std::string& text, const settings& how);
// Fails with `invalid` for an unknown name, unclosed braces or invalid JSON. The message begins
// with "template" and includes the line and column.
result<> check_template(const std::string& text, const settings& how);
// Mentions are disabled in {{title}} and {{text}}, and in all other values if `to_chat` is true.
// REQUIRES: check_template() passed.
std::string fill_template(const std::string& text, body_format format, const notice& n,
                          bool to_chat = false);
// Describes a part of the template that version 0.4.0 would reject, or returns an empty string.
std::string newer_template_feature(const std::string& text);

}  // namespace oklog::output
