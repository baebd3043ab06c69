<?xml version="1.0" encoding="UTF-8"?>
<!-- Lists the libraries of a CycloneDX SBOM with their licenses. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform" xmlns:b="http://cyclonedx.org/schema/bom/1.6">
  <xsl:output method="text" encoding="UTF-8"/>

  <xsl:template match="/">
    <xsl:text>Store bundles the libraries below. Their license texts and notices are in the directory licenses/ of the packages.
Where a library offers a choice, Store uses it under the Apache License or else the Eclipse Public License.
</xsl:text>
    <xsl:for-each select="b:bom/b:components/b:component[b:group != 'dev.store']">
      <xsl:sort select="concat(b:group, ':', b:name)" lang="en"/>
      <xsl:value-of select="concat('&#10;', b:group, ':', b:name, ':', b:version, '&#10;')"/>
      <xsl:if test="not(b:licenses/*)">
        <xsl:message terminate="yes"><xsl:value-of select="b:name"/> declares no license; do not bundle it</xsl:message>
      </xsl:if>
      <xsl:for-each select="b:licenses/b:license/b:id | b:licenses/b:license/b:name | b:licenses/b:expression">
        <xsl:value-of select="concat('    License: ', ., '&#10;')"/>
      </xsl:for-each>
      <xsl:for-each select="b:externalReferences/b:reference[@type = 'vcs']/b:url">
        <xsl:value-of select="concat('    Source:  ', ., '&#10;')"/>
      </xsl:for-each>
    </xsl:for-each>
  </xsl:template>
</xsl:stylesheet>
