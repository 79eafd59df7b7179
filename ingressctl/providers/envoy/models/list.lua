-- Answer GET /v1/models and GET /v1/models/NAME with the models that the caller may use.

local TOKENS = "envoy.filters.http.jwt_authn" -- has an entry for each policy that accepts the token
local UNAUTHORIZED = {
  status = 401,
  code = "invalid_api_key",
  message = "No model accepts the request's API key or token.",
}

local read_models = create_reader("models", function(models, id, policy, json)
  models[#models + 1] = { id = id, policy = policy, json = json }
end)

local read_keys = create_reader("keys", function(keys, key, policy)
  keys[key] = keys[key] or {}
  keys[key][policy] = true
end)

local function decode(text)
  return (string.gsub(text, "%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

function envoy_on_request(handle)
  local headers = handle:headers()
  local key = headers:get("x-api-key") or headers:get("authorization") or ""
  handle:streamInfo():dynamicMetadata():set(METADATA, "list", {
    path = string.match(headers:get(":path"), "^/v1/models/([^?]+)") or "",
    policies = read_keys(handle)[string.match(key, "^Bearer (.*)") or key],
  })
end

function envoy_on_response(handle)
  if not is_placeholder(handle) then return convert_error(handle) end
  handle:headers():replace("cache-control", "no-store")
  local metadata = handle:streamInfo():dynamicMetadata()
  local request, by_token = metadata:get(METADATA).list, metadata:get(TOKENS) or {}
  local name, by_key = decode(request.path), request.policies or {}
  local usable, named = {}, nil
  for _, model in ipairs(read_models(handle)) do
    if model.policy == "" or by_key[model.policy] or by_token[model.policy] then
      usable[#usable + 1] = model.json
      if model.id == name then named = model.json end
    end
  end
  if #usable == 0 then
    handle:headers():replace("www-authenticate", "Bearer")
    send_error(handle, UNAUTHORIZED)
  elseif name == "" then
    replace_response(handle, 200, '{"object":"list","data":[' .. table.concat(usable, ",") .. "]}")
  elseif named then
    replace_response(handle, 200, named)
  else
    send_error(handle, describe_missing(name))
  end
end
