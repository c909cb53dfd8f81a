# SPDX-License-Identifier: Apache-2.0
# Finds the login for $image in Docker's config.json or Podman's auth.json, for cross/container.sh.

def docker_hub: "https://index.docker.io/v1/";

# A key of these files, as "HOST" or "HOST/PATH". Only a key without a scheme can have a path that counts.
def scope:
	if test("^https?://") then split("/")[2] else . end
	| sub("^(index|registry-1)[.]docker[.]io(?<rest>/|$)"; "docker.io\(.rest)");

def repository: $image | scope | sub(":[^/:]*$"; "");
def registry: repository | split("/")[0];

# "NAME SERVER": the credential helper for the registry, and what to ask it for.
def helper:
	first((.credHelpers // {} | to_entries[] | select(.key | scope == registry) | "\(.value) \(.key)"),
		(.credsStore // "" | select(. != "") | "\(.) \(if registry == "docker.io" then docker_hub else registry end)"));

# The answer of a credential helper, as an auth.json.
def from_helper:
	(if .Username == "<token>" then {auth: ("<token>:" | @base64), identitytoken: .Secret}
	else {auth: ("\(.Username):\(.Secret)" | @base64)} end) as $entry
	| select((.Secret // "") != "")
	| {auths: {(registry): $entry}};

# The most specific login that the file itself has, as an auth.json.
def stored:
	[.auths // {} | to_entries[]
		| (.key | scope) as $scope
		| select(repository + "/" | startswith($scope + "/"))
		| select((.value.auth // "") != "")
		| {$scope, value}]
	| max_by(.scope | length) // empty
	| {auths: {(registry): .value}};
