<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- A few rules, with no suppressions by class name. Layout is left to the formatter. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="FileTabCharacter"/>

  <!-- Every product package has a package-info.java with @NullMarked. -->
  <module name="JavadocPackage">
    <property name="id" value="packageInfo"/>
  </module>
  <module name="RegexpSingleline">
    <property name="id" value="nullMarked"/>
    <property name="format" value="^@NullMarked$"/>
    <property name="minimum" value="1"/>
    <property name="maximum" value="1"/>
    <property name="message" value="package-info.java must be annotated with @NullMarked"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="nullMarked"/>
    <property name="files" value="^(?!.*package-info\.java$).*$"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="packageInfo"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <!-- Build scripts and test programs outside the modules do not belong to Store's packages. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="JavadocPackage|PackageName|ImportControl"/>
    <property name="files" value="/(store-dist/src/build|tests/compat/(clients|peers)|src/test/projects)/"/>
  </module>
  <!-- The constructor of a settings record has a parameter for each of its settings. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="ParameterNumber"/>
    <property name="files" value="[\\/]server[\\/]settings[\\/]\w+Settings\.java$"/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="7"/>
      <property name="ignoreOverriddenMethods" value="true"/>
      <property name="tokens" value="METHOD_DEF, CTOR_DEF"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="OuterTypeFilename"/>
    <module name="OneTopLevelClass"/>
    <module name="PackageName">
      <!-- A package is named after its topic, not util, impl or the like. -->
      <property name="format" value="^dev\.store(\.(?!(utils?|impl|common|misc|helpers?)(\.|$))[a-z][a-z0-9]*)+$"/>
    </module>
    <module name="IllegalImport">
      <!-- Only JSpecify's nullness annotations are allowed. -->
      <property name="illegalPkgs" value="javax.annotation, org.jetbrains.annotations, com.google.common.annotations, sun"/>
    </module>
    <module name="ImportControl">
      <property name="file" value="${config.dir}/import-control.xml"/>
    </module>
  </module>
</module>
