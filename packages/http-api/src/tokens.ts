export {
  createToken,
  isExpired,
  isTokenName,
  isTokenScope,
  TOKEN_SCOPES,
  type TokenRecord,
  type TokenScope,
  tokenSha256,
  tokenUseKey,
} from "./token/access-token.js";
export { TokenCheck, type TokenStore, type TokenVerdict } from "./token/token-check.js";
