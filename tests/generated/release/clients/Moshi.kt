// Moshi is only on Maven Central. The generated models need nothing of it but these two annotations.
package com.squareup.moshi

annotation class Json(val name: String)

annotation class JsonClass(val generateAdapter: Boolean)
